import type { KindWith, Fault } from '../../formats/plan/plan.ts';
import type { Nemesis } from './nemesis.ts';
import { nodeFault, type NodeAction } from './node-fault.ts';

/**
 * The maximum delay between the restarts of two nodes. It is about a default election timeout, so a node may or
 * may not campaign before the next is up.
 */
const staggerMsMax = 250;

type Kill = Extract<Fault, { kind: KindWith<{ targets: 'killed' }> }>;

/**
 * Returns a nemesis that kills all target nodes at once by calling `inject`. Healing the fault restarts the
 * nodes in random order, with their existing data.
 */
export function killedBy(inject: NodeAction<Kill>): Nemesis<Kill> {
  return {
    ...nodeFault(inject),
    async end({ nodes }, { control, random, sleep, lacksMajority }) {
      const starting: Promise<void>[] = [];
      for (const node of random.sample(nodes, nodes.length)) {
        if (starting.length > 0) await sleep(random.int(0, staggerMsMax));
        starting.push(control.start(node, () => lacksMajority?.(node) === true));
      }
      await Promise.all(starting);
    },
  };
}

/** Kills the targets with SIGKILL, or stops them gracefully. */
export const kill = killedBy((node, { control }, { fault }) =>
  fault.kind === 'kill' && fault.graceful === true ? control.stop(node) : control.kill(node),
);
