/** Finds the container engine. The lab shares Testcontainers' dockerode client, so both use the same engine. */
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { getContainerRuntimeClient } from './testcontainers.ts';

/** A local container engine responds within milliseconds. Two seconds are also enough for a remote one. */
const pingTimeoutMs = 2_000;
/** Testcontainers' search for an engine has no timeout of its own. */
const searchTimeoutMs = 20_000;

/** The label on every container, network and volume that a run creates. Cleanup finds them by this label. */
export const runLabel = 'raft-lab.run';

export function labelsOf(runId: string): Record<string, string> {
  return { [runLabel]: runId };
}

/** Returns undefined if a container engine responds, and otherwise an explanation for the user. Never rejects. */
export async function whyNoEngine(): Promise<string | undefined> {
  const found = await findEngine();
  return typeof found === 'string' ? found : undefined;
}

/** Returns a client for the engine, or an explanation if there is none. */
async function findEngine(): Promise<Docker | string> {
  const { DOCKER_HOST: host = '' } = process.env;
  if (host.startsWith('ssh://'))
    return `DOCKER_HOST is ${host}, but Testcontainers cannot connect through SSH. Run the lab on that machine, or set DOCKER_HOST to a unix:// or tcp:// address.`;
  // If the engine that the user named does not respond, Testcontainers would silently choose another one.
  const problem = host === '' ? undefined : await whyNoResponse();
  if (problem !== undefined) return problem;
  try {
    const timeout = sleep(searchTimeoutMs, undefined, { ref: false });
    const client = await Promise.race([getContainerRuntimeClient(), timeout]);
    return (
      client?.container.dockerode ?? `No container engine responded within ${searchTimeoutMs / 1_000} s.`
    );
  } catch (error) {
    // Testcontainers does not give the cause.
    return (await whyNoResponse()) ?? `Testcontainers cannot use the container engine: ${messageOf(error)}.`;
  }
}

/** Pings the engine at `DOCKER_HOST` or at the default socket. */
async function whyNoResponse(): Promise<string | undefined> {
  let engine: Docker;
  try {
    engine = new Docker({ timeout: pingTimeoutMs });
  } catch {
    return `DOCKER_HOST is ${JSON.stringify(process.env.DOCKER_HOST)}; expected something like unix:///var/run/docker.sock or tcp://host:2375.`;
  }
  return engine.ping().then(() => undefined, explain);
}

const startOnLinux =
  'Start a container engine (on Debian, as root: .ci/engine.sh), or run the nodes as processes: use --cluster process, and --cmd without --image for your own node.';
const startElsewhere = 'Start one, such as Docker Desktop or Colima.';

/**
 * Returns a client for the container engine. If none responds, rejects with a `LabError('engine')` that gives
 * the cause and the fix.
 */
export async function requireEngine(): Promise<Docker> {
  const found = await findEngine();
  if (typeof found !== 'string') return found;
  throw new LabError('engine', `${found} ${process.platform === 'linux' ? startOnLinux : startElsewhere}`);
}

type DialOptions = Parameters<Docker['modem']['dial']>[0];

/**
 * Sends a raw request to the container engine's API, for calls that dockerode lacks or does not handle well.
 */
export function dial({ modem }: Pick<Docker, 'modem'>, call: DialOptions): Promise<unknown> {
  return promisify(modem.dial.bind(modem))(call);
}

/** Connects to a container's standard input. If the connection breaks, further input is lost without an error. */
export async function attachInput(container: Docker.Container): Promise<Duplex> {
  // dockerode's `attach` would send its options as a request body, which the container would read as input.
  const stream = await dial(container, {
    path: `/containers/${container.id}/attach?stream=true&stdin=true`,
    method: 'POST',
    isStream: true,
    hijack: true,
    statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
  });
  return (stream as Duplex).on('error', () => undefined).resume();
}

/** Like `Promise.all`, but rejects only when all calls have ended, so that none creates anything after a cleanup. */
export async function allFinished<Result>(calls: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(calls);
  return Promise.all(calls);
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
 * Advice for users of Colima or a Podman machine. Testcontainers does not know the sockets of these engines,
 * but `docker context` lists them.
 */
const otherSockets =
  "If `docker ps` works, the engine uses a different socket: `export DOCKER_HOST=$(docker context inspect -f '{{.Endpoints.docker.Host}}')`.";

function explain(error: unknown): string {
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
