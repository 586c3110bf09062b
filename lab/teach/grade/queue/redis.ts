/** Redis connection options, shared by the grader and its workers. */
import { Redis } from 'ioredis';
import { LabError, messageOf, usage } from '../../../support/lab-error.ts';

type RedisAddress = ReturnType<typeof parseRedisUrl> & { readonly password?: string };

/** The password is not part of the URL, because command lines are visible to every user of a machine. */
export const passwordVariable = 'RAFT_LAB_REDIS_PASSWORD';

/** Must exceed a handshake with a distant server. A user with a wrong address waits this long for the error. */
const connectTimeoutMs = 5_000;
const defaultPort = 6_379;
/** Far below a task's lock duration, so that a worker keeps its task through a short outage. */
const reconnectAfterMsMax = 2_000;
const authenticationError = /^(NOAUTH|WRONGPASS|NOPERM|ERR AUTH)/;

/**
 * Returns the connection options after checking that Redis is reachable and requires a password. Without a
 * password, a student's code could connect to Redis and forge its own grade.
 * @param shutdown once it is aborted, clients stop reconnecting
 * @throws LabError `usage` if the URL or the password is wrong or missing; `environment` if Redis cannot be
 * reached
 */
export async function connectionOptions(
  url: string,
  shutdown: AbortSignal,
  environment: NodeJS.ProcessEnv = process.env,
) {
  const address = parseRedisUrl(url);
  const where = `Redis at ${address.host}:${address.port}`;
  const anonymousError = await ping(where, address);
  if (anonymousError === undefined)
    throw usage(
      `${where} accepts connections without a password, so a submission could write its own grade. Start it with a password (requirepass), and set ${passwordVariable} to that password.`,
    );
  const password = environment[passwordVariable];
  if (password === undefined || password === '')
    throw usage(
      `${where} requires a password (${anonymousError}). Set the environment variable ${passwordVariable}.`,
    );
  const rejection = await ping(where, { ...address, password });
  if (rejection !== undefined)
    throw usage(`${where} rejected the password in ${passwordVariable}: ${rejection}`);
  const retryStrategy = (times: number): number | null =>
    shutdown.aborted ? null : Math.min(100 * times, reconnectAfterMsMax);
  // With `maxRetriesPerRequest: null`, a command waits indefinitely for Redis to come back.
  return { ...address, password, maxRetriesPerRequest: null, retryStrategy };
}

function parseRedisUrl(url: string) {
  const problem = (what: string): LabError =>
    usage(`--queue expects the URL of a Redis server, such as redis://grader.local:6379, ${what}.`);
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  if (parsed === undefined || !/^rediss?:$/.test(parsed.protocol) || parsed.hostname === '')
    throw problem(`not "${url}"`);
  if (parsed.password !== '')
    throw problem(
      `without a password, because every user of this machine could read it. Set ${passwordVariable} instead`,
    );
  const database = parsed.pathname.replace('/', '');
  if (!/^\d*$/.test(database)) throw problem(`with a numeric database, not "${database}"`);
  return {
    host: parsed.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: parsed.port === '' ? defaultPort : Number(parsed.port),
    db: Number(database),
    ...(parsed.username === '' ? {} : { username: decodeURIComponent(parsed.username) }),
    ...(parsed.protocol === 'rediss:' ? { tls: {} } : {}),
  };
}

/** Sends PING. Returns the authentication error, or undefined if Redis accepted the command. */
async function ping(where: string, access: RedisAddress): Promise<string | undefined> {
  const client = new Redis({
    ...access,
    lazyConnect: true,
    // The client's ready check would send further commands, but only the response to PING is of interest.
    enableReadyCheck: false,
    connectTimeout: connectTimeoutMs,
    retryStrategy: () => null,
  });
  // `connect` rejects with only "connection closed". The error event has the actual reason.
  let reason: string | undefined;
  client.on('error', (error) => (reason ??= messageOf(error)));
  try {
    await client.connect();
    await client.ping();
    return undefined;
  } catch (cause) {
    const why = reason ?? messageOf(cause);
    if (authenticationError.test(why)) return why;
    throw new LabError('environment', `${where} cannot be reached: ${why}.`, { cause });
  } finally {
    client.disconnect();
  }
}
