/** The way to Redis, for the grader and its workers alike. */
import { Redis } from 'ioredis';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';

type RedisAddress = ReturnType<typeof addressIn> & { readonly password?: string };

/** Not in the URL: every user of a machine can read the command lines of all others. */
export const passwordVariable = 'RAFT_LAB_REDIS_PASSWORD';

const connectTimeoutMs = 5_000;
const usualPort = 6_379;
const reconnectAfterMsMax = 2_000;
const refusal = /^(NOAUTH|WRONGPASS|NOPERM|ERR AUTH)/;

/**
 * Checks that Redis answers, and only with the password: otherwise a submission could write its own grade.
 * @param over once it is aborted, clients stop to wait for a Redis that is away
 * @throws LabError `usage` if the URL or the password is wrong, or there is none; `environment` if Redis
 * cannot be reached
 */
export async function redisAt(url: string, over: AbortSignal, environment: NodeJS.ProcessEnv = process.env) {
  const address = addressIn(url);
  const where = `Redis at ${address.host}:${address.port}`;
  const stranger = await pinged(where, address);
  if (stranger === undefined)
    throw usage(
      `${where} answers without a password, so a submission could write its own grade there. Start it with a password (requirepass), and name that in ${passwordVariable}.`,
    );
  const password = environment[passwordVariable];
  if (password === undefined || password === '')
    throw usage(
      `${where} requires a password (${stranger}). Set the environment variable ${passwordVariable}.`,
    );
  const rejection = await pinged(where, { ...address, password });
  if (rejection !== undefined)
    throw usage(`${where} rejected the password in ${passwordVariable}: ${rejection}`);
  const retryStrategy = (times: number): number | null =>
    over.aborted ? null : Math.min(100 * times, reconnectAfterMsMax);
  // Null: a command waits for as long as Redis is away.
  return { ...address, password, maxRetriesPerRequest: null, retryStrategy };
}

function addressIn(url: string) {
  const problem = (what: string): LabError =>
    usage(`--queue takes the address of a Redis server, as in redis://grader.local:6379, ${what}.`);
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  if (parsed === undefined || !/^rediss?:$/.test(parsed.protocol) || parsed.hostname === '')
    throw problem(`not "${url}"`);
  if (parsed.password !== '')
    throw problem(
      `without a password, which every user of this machine could read there. Name it in ${passwordVariable}`,
    );
  const database = parsed.pathname.replace('/', '');
  if (!/^\d*$/.test(database)) throw problem(`and a number for the database, not "${database}"`);
  return {
    host: parsed.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: parsed.port === '' ? usualPort : Number(parsed.port),
    db: Number(database),
    ...(parsed.username === '' ? {} : { username: decodeURIComponent(parsed.username) }),
    ...(parsed.protocol === 'rediss:' ? { tls: {} } : {}),
  };
}

/** Undefined if it answers, and else the reason of its refusal. */
async function pinged(where: string, access: RedisAddress): Promise<string | undefined> {
  const client = new Redis({
    ...access,
    lazyConnect: true,
    // The ready check sends more commands than a ping.
    enableReadyCheck: false,
    connectTimeout: connectTimeoutMs,
    retryStrategy: () => null,
  });
  // `connect` rejects with "connection closed" alone; the event has the reason.
  let reason: string | undefined;
  client.on('error', (error) => (reason ??= messageOf(error)));
  try {
    await client.connect();
    await client.ping();
    return undefined;
  } catch (cause) {
    const why = reason ?? messageOf(cause);
    if (refusal.test(why)) return why;
    throw new LabError('environment', `${where} cannot be reached: ${why}.`, { cause });
  } finally {
    client.disconnect();
  }
}
