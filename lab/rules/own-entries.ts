/** A service may have entries of its own in each log, and serve clients only when a leader has committed them. */
import { heartbeatMs } from './asked-cluster.ts';
import type { SceneClient } from './scene-client.ts';
import type { ScenePeers } from './scene-peers.ts';

/** A service that has written nothing for so long has written all that it writes by itself. */
const quietMs = 250;

/**
 * The node leads. Until it serves clients it may hold their requests, and it tries its own entries again if it has
 * lost its leadership.
 */
export async function untilServed(scene: ScenePeers & { readonly client: SceneClient }): Promise<void> {
  const endMs = scene.time.nowMs + scene.time.patienceMs;
  while ((await scene.client.read('z')).type !== 'ok' && scene.time.nowMs < endMs)
    await scene.time.wait(heartbeatMs);
}

export async function untilQuiet(scene: ScenePeers): Promise<void> {
  for (let end = 0; end < scene.latestLog.last.index;) {
    end = scene.latestLog.last.index;
    await scene.time.wait(quietMs);
  }
}
