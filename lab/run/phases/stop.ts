import type { RunContext } from '../run-context.ts';
import { stalledNodes } from '../stalled-nodes.ts';

/**
 * Sends SIGQUIT to nodes that have stopped responding, to get their stack dumps. The resulting exits are not
 * counted as crashes.
 */
export async function dumpStalledNodes(context: RunContext): Promise<void> {
  const { cluster, guarantees, controller, observer, recorder, failure } = context;
  if (cluster.quit === undefined || failure !== undefined) return;
  // Without a status, a follower that rejects all requests would look stalled.
  if (!guarantees.reportsExactStatus && !observer.hasSeen.status) return;
  const stalled = stalledNodes(recorder.events, controller.running, recorder.timeNs());
  // Errors are ignored. A node that survives SIGQUIT is killed when the cluster is torn down, and any failure
  // is reported then.
  await Promise.allSettled(stalled.map(async (node) => cluster.quit?.(node)));
}
