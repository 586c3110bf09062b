/**
 * The labels on a run's containers, networks and volumes: the run ID, and the Testcontainers session ID.
 * Testcontainers' reaper (Ryuk) uses the session ID to remove leftovers.
 */
import type Docker from 'dockerode';
import { getContainerRuntimeClient, getReaper, LABEL_TESTCONTAINERS_SESSION_ID } from 'testcontainers';
import { LabError } from '../../support/lab-error.ts';
import { runLabel } from './engine.ts';
import { hasImage } from './images/pull-image.ts';

/**
 * The image of Testcontainers' reaper, which removes leftover containers if the lab's watchdog fails. A test
 * checks that the version equals the one that Testcontainers pins.
 */
export const reaperImage = 'testcontainers/ryuk:0.14.0';

/**
 * Returns the labels for a run. Rejects with `LabError('engine')` if Testcontainers is configured for a
 * different container engine than `engine`.
 */
export async function labelsOf(engine: Docker, runId: string): Promise<Record<string, string>> {
  await requireSameEngine(engine, (await getContainerRuntimeClient()).container.dockerode);
  return { [runLabel]: runId, [LABEL_TESTCONTAINERS_SESSION_ID]: await reaperSession(engine) };
}

/**
 * Throws unless the lab and Testcontainers use the same container engine. Otherwise Testcontainers would
 * start containers on an engine that lacks the run's networks, and the lab would never remove them.
 */
export async function requireSameEngine(ours: Docker, ofTestcontainers: Docker): Promise<void> {
  // Identify an engine by its name and root directory. Its `ID` field is not stable with Podman.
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
 * Returns the session ID of Testcontainers' reaper, the container that removes leftovers. Disables the reaper
 * if it cannot start. The reaper is only a backup, and must never make a test run fail.
 */
async function reaperSession(engine: Docker): Promise<string> {
  // Disable the reaper if its image is missing. Otherwise Testcontainers would try to pull the image, and
  // would wait a long time if the registry is unreachable.
  if (!(await hasImage(engine, reaperImage))) disableReaper();
  // Make the reaper clean up five seconds after the lab is killed, instead of the default ten.
  process.env.TESTCONTAINERS_RYUK_RECONNECTION_TIMEOUT ??= '5s';
  const client = await getContainerRuntimeClient();
  try {
    return (await getReaper(client)).sessionId;
  } catch {
    disableReaper();
    return (await getReaper(client)).sessionId;
  }
}

/**
 * Disables the reaper. This works even after the reaper has failed to start, because Testcontainers reads the
 * variable on every `getReaper` call.
 */
function disableReaper(): void {
  process.env.TESTCONTAINERS_RYUK_DISABLED = 'true';
}
