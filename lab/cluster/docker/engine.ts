/** Detects the container engine and creates the dockerode client for it. */
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';

/** A local container engine responds within milliseconds. Two seconds are also enough for a remote one. */
const pingTimeoutMs = 2_000;

/** The label on every container, network and volume that a run creates. Cleanup finds them by this label. */
export const runLabel = 'raft-lab.run';

/** Returns a client for `DOCKER_HOST` or the default socket. It does not connect yet. */
export function openEngine(options: Docker.DockerOptions = {}): Docker {
  try {
    return new Docker(options);
  } catch (error) {
    throw new LabError(
      'engine',
      `DOCKER_HOST is ${JSON.stringify(process.env.DOCKER_HOST)}; expected something like unix:///var/run/docker.sock or tcp://host:2375.`,
      { cause: error },
    );
  }
}

/**
 * Pings the container engine. Returns undefined if it responds within two seconds, and otherwise an
 * explanation for the user. Never rejects.
 */
export async function whyNoEngine(): Promise<string | undefined> {
  try {
    await openEngine({ timeout: pingTimeoutMs }).ping();
    return undefined;
  } catch (error) {
    return explain(error);
  }
}

const startOnLinux =
  'Start a container engine (on Debian, as root: .ci/engine.sh), or run the nodes as processes: use --cluster process, and --cmd without --image for your own node.';
const startElsewhere = 'Start one, such as Docker Desktop or Colima.';

/**
 * Returns a client for the container engine. If none responds, rejects with a `LabError('engine')` that gives
 * the cause and the fix.
 */
export async function requireEngine(): Promise<Docker> {
  const reason = await whyNoEngine();
  if (reason === undefined) return openEngine();
  throw new LabError('engine', `${reason} ${process.platform === 'linux' ? startOnLinux : startElsewhere}`);
}

type DialOptions = Parameters<Docker['modem']['dial']>[0];

/**
 * Sends a raw request to the container engine's API, for calls that dockerode lacks or does not handle well.
 */
export function dial({ modem }: Pick<Docker, 'modem'>, call: DialOptions): Promise<unknown> {
  return promisify(modem.dial.bind(modem))(call);
}

/**
 * Returns the HTTP status if `error` is an error response from the container engine, and otherwise undefined.
 */
export function engineStatus(error: unknown): number | undefined {
  const status = fieldOf(error, 'statusCode');
  return typeof status === 'number' ? status : undefined;
}

/**
 * Waits for a call to the container engine, and ignores errors with one of the HTTP `statuses`. 304 and 409
 * mean "already in that state", and 404 means "already gone".
 */
export async function tolerate(call: Promise<unknown>, ...statuses: readonly number[]): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!statuses.includes(engineStatus(error) ?? 0)) throw error;
  }
}

/**
 * Advice for users of Colima, rootless Docker or a Podman machine. These engines use other sockets than the
 * default one, and `docker context` lists them.
 */
const otherSockets =
  "If `docker ps` works, the engine uses a different socket: `export DOCKER_HOST=$(docker context inspect -f '{{.Endpoints.docker.Host}}')`.";

function explain(error: unknown): string {
  if (error instanceof LabError) return error.message;
  const host = process.env.DOCKER_HOST;
  const where = host === undefined || host === '' ? 'the default socket' : `DOCKER_HOST=${host}`;
  const code = fieldOf(error, 'code');
  switch (code) {
    case 'ENOENT':
    case 'ECONNREFUSED':
    case 'ENOTFOUND':
      return `No container engine responds at ${where} (${code}). ${otherSockets}`;
    case 'EACCES':
    case 'EPERM':
      return `This user may not use the container engine at ${where} (${code}); add the user to the group docker.`;
    case 'ECONNRESET':
      return `The container engine at ${where} did not respond within ${pingTimeoutMs / 1000} s.`;
    default:
      return `The container engine at ${where} does not work: ${String(fieldOf(error, 'message'))}.`;
  }
}

/**
 * Reads a field of an error. This avoids `instanceof Error`, because under Jest that check is false for
 * errors from Node's own modules.
 */
function fieldOf(error: unknown, name: string): unknown {
  return typeof error === 'object' && error !== null ? Reflect.get(error, name) : undefined;
}
