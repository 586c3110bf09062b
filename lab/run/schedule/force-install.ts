/** Keeps a follower behind for longer and longer, until a store that compacts by itself sends it a snapshot. */
import { behindMsMax, writesBeyondDefaults } from '../leave-behind.ts';
import type { TimedSteps } from './timed-steps.ts';

/** A leader backs off from an unreachable follower, for longer after a longer absence. */
const installWithinMs = { first: 5_000, later: 15_000 };

export async function forceInstall(runner: TimedSteps): Promise<void> {
  const { context } = runner;
  const { observer, recorder, signal } = context;
  for (const writes of [...writesBeyondDefaults, undefined]) {
    const last = recorder.events
      .filter((event) => event.process === 'nemesis')
      .findLast(({ f, value }) => f === 'fall-behind' && value.stage === 'in-force');
    if (last?.value.fault.kind !== 'fall-behind' || last.value.fault.writes === undefined) return;
    const [node] = last.value.nodes;
    if (node === undefined) return;
    const isOver = (): boolean =>
      !observer.seesInstalls || observer.hasInstalled(node, last.time) || signal.aborted;
    const withinMs = installWithinMs[writes === writesBeyondDefaults[0] ? 'first' : 'later'];
    const { leader } = observer;
    const goal = (leader === null ? undefined : observer.status(leader)?.appliedIndex) ?? Infinity;
    await context.until(() => isOver() || (observer.status(node)?.appliedIndex ?? 0) > goal, withinMs);
    if (isOver() || writes === undefined) return;
    const fault = { ...last.value.fault, target: 'followers:1', writes };
    await runner.runNow({ id: `behind-${writes}`, forMs: behindMsMax, fault });
  }
}
