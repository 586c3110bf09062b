/** The labels of everything that a run creates: the run, and the session that Testcontainers' reaper watches. */
import { getContainerRuntimeClient, getReaper, LABEL_TESTCONTAINERS_SESSION_ID } from 'testcontainers';
import { openEngine, runLabel } from './engine.ts';
import { hasImage } from './images/pull-image.ts';

/** The reaper is the backstop behind the watchdog. This is the version that Testcontainers pins; a test compares the two. */
export const reaperImage = 'testcontainers/ryuk:0.14.0';

export async function labelsOf(runId: string): Promise<Record<string, string>> {
  return { [runLabel]: runId, [LABEL_TESTCONTAINERS_SESSION_ID]: await reaperSession() };
}

/** A run must never fail for the reaper's sake: if the engine cannot start it, nothing watches the session. */
async function reaperSession(): Promise<string> {
  // Testcontainers would pull it now, and wait long for a registry that is out of reach.
  if (!(await hasImage(openEngine(), reaperImage))) disableReaper();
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
