/** Detects the container engine and creates the dockerode client for it. */
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';

/** A local engine responds within milliseconds. Two seconds leave room for a remote `DOCKER_HOST`. */
const pingTimeoutMs = 2_000;

/** The label on everything that a run creates in the engine. Cleanup finds resources by this label. */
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
 * Returns a sentence that explains why no engine responds within two seconds, or undefined if one does. Never
 * rejects.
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

/** Returns the engine's client. Rejects with a `LabError('engine')` that gives the cause and the fix. */
export async function requireEngine(): Promise<Docker> {
  const reason = await whyNoEngine();
  if (reason === undefined) return openEngine();
  throw new LabError('engine', `${reason} ${process.platform === 'linux' ? startOnLinux : startElsewhere}`);
}

type DialOptions = Parameters<Docker['modem']['dial']>[0];

/** Sends a raw request to the engine, for calls that dockerode does not support or handles unsuitably. */
export function dial({ modem }: Pick<Docker, 'modem'>, call: DialOptions): Promise<unknown> {
  return promisify(modem.dial.bind(modem))(call);
}

/** Returns the HTTP status of an error response from the engine, or undefined for other errors. */
export function engineStatus(error: unknown): number | undefined {
  const status = fieldOf(error, 'statusCode');
  return typeof status === 'number' ? status : undefined;
}

/**
 * Waits for `call` and treats `statuses` as success. 304 and 409 mean "already in that state", and 404 means
 * "already gone".
 */
export async function tolerate(call: Promise<unknown>, ...statuses: readonly number[]): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!statuses.includes(engineStatus(error) ?? 0)) throw error;
  }
}

/** A hint for Colima, rootless Docker and Podman machines, whose sockets are listed in Docker's contexts. */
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

/** Reads a field of an error. `instanceof Error` is false under Jest for errors that Node itself creates. */
function fieldOf(error: unknown, name: string): unknown {
  return typeof error === 'object' && error !== null ? Reflect.get(error, name) : undefined;
}
