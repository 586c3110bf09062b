/**
 * Kills, stops and pauses a running container through dockerode, because Testcontainers has no API for that.
 */
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';
import { pauseAttemptsMax } from '../../support/overload.ts';
import { retry } from '../../support/retry.ts';
import { stopLimitMs, type HostedIncarnation, type NodeEnd } from '../supervisor/node-host.ts';
import { captureOutput, type ContainerEnd, type OutputSink } from './container-output.ts';
import { engineStatus, tolerate } from './engine.ts';
import type { ReportedEnd } from './init-output.ts';
import { memoryMebibytes } from './limits.ts';

/**
 * The HTTP status codes with which `unpause` fails if the container is missing or not paused. They vary with
 * the version of the container engine.
 */
const notPaused = [404, 409, 500] as const;

export function incarnationOf(
  engine: Docker,
  container: Docker.Container,
  ended: Promise<ContainerEnd>,
): HostedIncarnation {
  let isEndedByLab = false;
  async function send(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    isEndedByLab = true;
    const unpause = (): Promise<unknown> => tolerate(container.unpause(), ...notPaused);
    // A paused container would not handle SIGTERM before the grace period ends.
    if (signal === 'SIGTERM') await unpause();
    await tolerate(container.kill({ signal }), 404, 409);
    // A paused container dies only after it is unpaused. SIGKILL has already been sent, so the node runs no
    // further instruction.
    if (signal === 'SIGKILL') await unpause();
  }
  return {
    ended: ended.then(nodeEndOf).then(async (end) => ({
      ...end,
      failure: isEndedByLab ? undefined : (end.failure ?? (await failureBehind(engine, container))),
    })),
    kill: () => send('SIGKILL'),
    // The engine's own stop would send the image's STOPSIGNAL instead.
    async stop() {
      await send('SIGTERM');
      const hasEnded = ended.then(() => true);
      if (await Promise.race([hasEnded, sleep(stopLimitMs, false, { ref: false })])) return;
      await send('SIGKILL');
      await ended;
    },
    pause: () =>
      retry(
        () => setPaused(container, true),
        (error, attempts) => engineStatus(error) === 500 && attempts < pauseAttemptsMax,
      ),
    resume: () => setPaused(container, false),
  };
}

/**
 * If the container has exited or is in the wanted state, Docker responds with 409. Podman responds with 500, as it does
 * to a real failure, so the container's state decides.
 */
async function setPaused(container: Docker.Container, isPaused: boolean): Promise<void> {
  try {
    await tolerate(isPaused ? container.pause() : container.unpause(), 409);
  } catch (error) {
    if (engineStatus(error) !== 500) throw error;
    const { State } = await container.inspect();
    if (State.Status === (isPaused ? 'running' : 'paused')) throw error;
  }
}

export async function restartContainer(
  engine: Docker,
  stopped: Docker.Container,
  log: OutputSink,
): Promise<HostedIncarnation> {
  const waitForEnd = await captureOutput(engine, stopped, log);
  await stopped.start();
  return incarnationOf(engine, stopped, waitForEnd());
}

/** The kernel also kills a node when the engine's whole machine runs out of memory, which is not the node's fault. */
export function nodeEndOf({ code, signal, isOutOfMemory, hasReachedLimit }: ReportedEnd): NodeEnd {
  if (!isOutOfMemory) return { code, signal };
  if (hasReachedLimit === true)
    return { code, signal, limit: `it used more than ${memoryMebibytes} MiB of memory` };
  const orOwnLimit = hasReachedLimit === undefined ? ", or the node reached its container's limit" : '';
  const message = `A node was killed because the container engine's machine ran out of memory${orOwnLimit}. Give the engine more memory, or give the nodes smaller heaps.`;
  return { code, signal, failure: new LabError('environment', message) };
}

/**
 * Returns an error if the container was killed from outside the lab. A container engine that is shutting down
 * kills all containers, but still responds to requests. That looks as if the node had exited by itself. To
 * tell the two cases apart, this function searches the engine's event log for a kill.
 */
async function failureBehind(engine: Docker, container: Docker.Container): Promise<LabError | undefined> {
  try {
    const [{ State }, { SystemTime: now }] = await Promise.all([
      container.inspect(),
      engine.info() as Promise<{ readonly SystemTime: string }>,
    ]);
    const events = await engine.getEvents({
      since: Date.parse(State.StartedAt) / 1_000,
      until: Date.parse(now) / 1_000,
      filters: { container: [container.id], event: ['kill'] },
    });
    if ((await text(events)) === '') return undefined;
    return new LabError(
      'engine',
      'A node was killed from outside the lab: either the container engine was stopped, or the container was stopped manually.',
    );
  } catch (cause) {
    if (engineStatus(cause) !== undefined) return undefined;
    return new LabError('engine', 'The container engine has stopped responding.', { cause });
  }
}
