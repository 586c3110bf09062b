/** Starts a process on the cluster's one clock, and gives it the time that the node contract allows. */
import { NodeStartError } from '../../cluster/cluster.ts';
import { nameOf } from '../../explain/marks/source-lines.ts';
import { startMsMax } from '../world/timeouts.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { deadlockNs } from './limits.ts';
import type { SimNode } from './sim-node.ts';

/** Resolves when the node is ready, or with the reason why it never will be. */
export function launchNode(node: SimNode, delayMs: number): Promise<NodeStartError | undefined> {
  const { id, machine, context } = node;
  const { time } = context;
  return new Promise((resolve) => {
    let lateness: string | undefined;
    const giveUp = (): void => {
      const at = node.withGoroutines((goroutines) => goroutines.waitingLine());
      const where = at === undefined ? '' : `, and is still at ${nameOf(at)}`;
      lateness = `${id} did not return from Make within ${startMsMax / 1_000} s${where}.`;
      node.findDeadlocks(time.nowNs() - deadlockNs);
      node.end();
    };
    time.after(delayMs * nsPerMs, () => {
      const timeout = time.after(startMsMax * nsPerMs, giveUp);
      node.start((isReady) => {
        timeout.run = null;
        time.settled();
        if (isReady) resolve(undefined);
        else if (lateness !== undefined)
          resolve(new NodeStartError(id, 'not-ready', lateness, machine.output.tail));
        else
          resolve(
            new NodeStartError(id, 'exited', `${id} exited while it was starting.`, machine.output.tail),
          );
      });
    });
  });
}
