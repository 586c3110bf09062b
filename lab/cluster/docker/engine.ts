/** The container engine: whether one answers, and the one client through which this folder speaks to it. */
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';

/** An engine on this machine answers within milliseconds; one behind `DOCKER_HOST` gets two seconds. */
const answerLimitMs = 2_000;

/** Everything a run creates in the engine carries this label, by which it is found again and removed. */
export const runLabel = 'raft-lab.run';

/** A client of the engine that `DOCKER_HOST` names, or of the usual sockets. Connects to nothing yet. */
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

/** Why no container engine answers within two seconds, in a sentence; undefined if one does. Never rejects. */
export async function whyNoEngine(): Promise<string | undefined> {
  try {
    await openEngine({ timeout: answerLimitMs }).ping();
    return undefined;
  } catch (error) {
    return explain(error);
  }
}

const startOnLinux =
  'Start a container engine (on Debian, as root: .ci/engine.sh), or run processes without one: --cluster process, and a node of yours by --cmd alone.';
const startElsewhere = 'Start one, such as Docker Desktop or Colima.';

/** The engine's client. Rejects with a `LabError('engine')` that gives the reason and the remedy. */
export async function requireEngine(): Promise<Docker> {
  const reason = await whyNoEngine();
  if (reason === undefined) return openEngine();
  throw new LabError('engine', `${reason} ${process.platform === 'linux' ? startOnLinux : startElsewhere}`);
}

type DialOptions = Parameters<Docker['modem']['dial']>[0];

/** For the calls that the engine's client lacks, or does not make as the lab needs them. */
export function dial({ modem }: Pick<Docker, 'modem'>, call: DialOptions): Promise<unknown> {
  return promisify(modem.dial.bind(modem))(call);
}

/** The HTTP status of the engine's refusal; undefined for other errors. */
export function engineStatus(error: unknown): number | undefined {
  const status = fieldOf(error, 'statusCode');
  return typeof status === 'number' ? status : undefined;
}

/** Waits for `call`. These answers count as success: 304 and 409 say "is so already", 404 "is gone". */
export async function tolerate(call: Promise<unknown>, ...statuses: readonly number[]): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!statuses.includes(engineStatus(error) ?? 0)) throw error;
  }
}

/** Of Colima, of Docker without root's rights and of machines of Podman: Docker's contexts know them. */
const otherSockets =
  "One that `docker ps` finds may have another socket: `export DOCKER_HOST=$(docker context inspect -f '{{.Endpoints.docker.Host}}')`.";

function explain(error: unknown): string {
  if (error instanceof LabError) return error.message;
  const host = process.env.DOCKER_HOST;
  const where = host === undefined || host === '' ? 'the default socket' : `DOCKER_HOST=${host}`;
  const code = fieldOf(error, 'code');
  switch (code) {
    case 'ENOENT':
    case 'ECONNREFUSED':
    case 'ENOTFOUND':
      return `No container engine answers at ${where} (${code}). ${otherSockets}`;
    case 'EACCES':
    case 'EPERM':
      return `This user may not use the container engine at ${where} (${code}); add it to the group docker.`;
    case 'ECONNRESET':
      return `The container engine at ${where} did not answer within ${answerLimitMs / 1000} s.`;
    default:
      return `The container engine at ${where} does not work: ${String(fieldOf(error, 'message'))}.`;
  }
}

/** Errors of Node itself are no instances of a test's own `Error`, so they are known by their fields. */
function fieldOf(error: unknown, name: string): unknown {
  return typeof error === 'object' && error !== null ? Reflect.get(error, name) : undefined;
}
