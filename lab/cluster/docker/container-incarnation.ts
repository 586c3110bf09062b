/** Kills, stops and pauses a running container through dockerode, which Testcontainers has no calls for. */
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';
import { stopLimitMs, type Incarnation } from '../node-host.ts';
import type { ContainerEnd } from './container-output.ts';
import { engineStatus, tolerate } from './engine.ts';
import { memoryMebibytes } from './limits.ts';

/** The engines' answers, by their age, to `unpause` for a container that is not paused, or not there. */
const notPaused = [404, 409, 500] as const;

export function incarnationOf(
  engine: Docker,
  container: Docker.Container,
  ended: Promise<ContainerEnd>,
): Incarnation {
  const memory = `it used more than ${memoryMebibytes} MiB of memory`;
  let isEndedByLab = false;
  return {
    ended: ended.then(async ({ code, signal, isOutOfMemory }) => ({
      code,
      signal,
      limit: isOutOfMemory ? memory : undefined,
      failure: isEndedByLab ? undefined : await failureBehind(engine, container),
    })),
    async kill() {
      isEndedByLab = true;
      await tolerate(container.kill({ signal: 'SIGKILL' }), 404, 409);
      // A frozen process dies only when it is thawed, before it runs another instruction.
      await tolerate(container.unpause(), ...notPaused);
    },
    async stop() {
      isEndedByLab = true;
      // A frozen process would hear the request only when its time is over.
      await tolerate(container.unpause(), ...notPaused);
      await tolerate(container.stop({ t: stopLimitMs / 1_000 }), 304, 404);
    },
    pause: () => tolerate(container.pause(), 409),
    resume: () => tolerate(container.unpause(), 409),
  };
}

/**
 * The reason outside of a container for which it ended, unless the lab ended it. An engine that is stopped, or started
 * again, first ends all containers, as `docker stop` does with one, and goes on answering meanwhile.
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
      'The container engine ended a node, and not for the lab: the engine was stopped, or somebody stopped the container.',
    );
  } catch (cause) {
    if (engineStatus(cause) !== undefined) return undefined;
    return new LabError('engine', 'The container engine does not answer any more.', { cause });
  }
}
