/** The labels of everything that a run creates: the run, and the session that Testcontainers' reaper watches. */
import type Docker from 'dockerode';
import { getContainerRuntimeClient, getReaper, LABEL_TESTCONTAINERS_SESSION_ID } from 'testcontainers';
import { LabError } from '../../support/lab-error.ts';
import { runLabel } from './engine.ts';
import { hasImage } from './images/pull-image.ts';

/** The reaper is the backstop behind the watchdog. This is the version that Testcontainers pins; a test compares the two. */
export const reaperImage = 'testcontainers/ryuk:0.14.0';

/** Rejects with `LabError('engine')` if Testcontainers is configured for another engine than `engine`. */
export async function labelsOf(engine: Docker, runId: string): Promise<Record<string, string>> {
  await requireSameEngine(engine, (await getContainerRuntimeClient()).container.dockerode);
  return { [runLabel]: runId, [LABEL_TESTCONTAINERS_SESSION_ID]: await reaperSession(engine) };
}

/** Otherwise Testcontainers would start containers where neither their networks are nor the cleanup looks. */
export async function requireSameEngine(ours: Docker, ofTestcontainers: Docker): Promise<void> {
  // Not by `ID`, which Podman does not keep stable.
  const describe = async (engine: Docker): Promise<string> => {
    const info = (await engine.info()) as { readonly Name: string; readonly DockerRootDir: string };
    return `${info.Name}:${info.DockerRootDir}`;
  };
  const [expected, actual] = await Promise.all([describe(ours), describe(ofTestcontainers)]);
  if (expected === actual) return;
  throw new LabError(
    'engine',
    `Testcontainers uses the container engine at ${actual}, and the lab the one at ${expected}. Set DOCKER_HOST to the engine that ~/.testcontainers.properties names.`,
  );
}

/** A run must never fail for the reaper's sake: if the engine cannot start it, nothing watches the session. */
async function reaperSession(engine: Docker): Promise<string> {
  // Testcontainers would pull it now, and wait long for a registry that is out of reach.
  if (!(await hasImage(engine, reaperImage))) disableReaper();
  // The reaper outlives a killed lab, by default for ten seconds.
  process.env.TESTCONTAINERS_RYUK_RECONNECTION_TIMEOUT ??= '5s';
  const client = await getContainerRuntimeClient();
  try {
    return (await getReaper(client)).sessionId;
  } catch {
    disableReaper();
    return (await getReaper(client)).sessionId;
  }
}

/** Testcontainers reads this each time it looks for its reaper. */
function disableReaper(): void {
  process.env.TESTCONTAINERS_RYUK_DISABLED = 'true';
}
