/** The labels of everything that a run creates: the run, and the session that Testcontainers' reaper watches. */
import type Docker from 'dockerode';
import { getContainerRuntimeClient, getReaper, LABEL_TESTCONTAINERS_SESSION_ID } from 'testcontainers';
import { LabError } from '../../support/lab-error.ts';
import { runLabel } from './engine.ts';
import { hasImage } from './images/pull-image.ts';

/**
 * The reaper cleans up if the watchdog fails. This is the version that Testcontainers pins; a test compares
 * the two.
 */
export const reaperImage = 'testcontainers/ryuk:0.14.0';

/** Rejects with `LabError('engine')` if Testcontainers is configured for another engine than `engine`. */
export async function labelsOf(engine: Docker, runId: string): Promise<Record<string, string>> {
  await requireSameEngine(engine, (await getContainerRuntimeClient()).container.dockerode);
  return { [runLabel]: runId, [LABEL_TESTCONTAINERS_SESSION_ID]: await reaperSession(engine) };
}

/**
 * Throws unless both clients use the same engine. Otherwise Testcontainers would start containers on an
 * engine that has none of the run's networks and is never cleaned up.
 */
export async function requireSameEngine(ours: Docker, ofTestcontainers: Docker): Promise<void> {
  // Do not compare `ID`, because Podman's is not stable.
  const describe = async (engine: Docker): Promise<string> => {
    const info = (await engine.info()) as { readonly Name: string; readonly DockerRootDir: string };
    return `${info.Name}:${info.DockerRootDir}`;
  };
  const [expected, actual] = await Promise.all([describe(ours), describe(ofTestcontainers)]);
  if (expected === actual) return;
  throw new LabError(
    'engine',
    `Testcontainers uses the container engine at ${actual}, but the lab uses the engine at ${expected}. Set DOCKER_HOST to the engine that ~/.testcontainers.properties names.`,
  );
}

/**
 * Returns the reaper's session ID. If the reaper cannot start, it is disabled, because it must never fail a
 * run.
 */
async function reaperSession(engine: Docker): Promise<string> {
  // Testcontainers would try to pull the image, and would wait a long time if the registry is unreachable.
  if (!(await hasImage(engine, reaperImage))) disableReaper();
  // Shorten the time for which the reaper outlives a killed lab. The default is ten seconds.
  process.env.TESTCONTAINERS_RYUK_RECONNECTION_TIMEOUT ??= '5s';
  const client = await getContainerRuntimeClient();
  try {
    return (await getReaper(client)).sessionId;
  } catch {
    disableReaper();
    return (await getReaper(client)).sessionId;
  }
}

/** Testcontainers reads this variable on every call of `getReaper`. */
function disableReaper(): void {
  process.env.TESTCONTAINERS_RYUK_DISABLED = 'true';
}
