/** Keeps a follower behind for longer and longer, until a store that compacts by itself sends it a snapshot. */
import { behindMsMax } from '../formats/plan/generate/store-rounds.ts';
import type { NemesisRunner } from './nemesis-runner.ts';

/** By default, etcd and openraft keep up to 6,000 entries, and hashicorp/raft and raftexample up to 20,000. */
const writesOfAttempts = [6_500, 25_000];
/** A leader may back off for this long from a follower that was unreachable. */
const installWithinMs = 15_000;

export async function forceInstall(nemesis: NemesisRunner): Promise<void> {
  const { context } = nemesis;
  const { observer, recorder, clock, signal } = context;
  for (const writes of [...writesOfAttempts, undefined]) {
    const last = recorder.events
      .filter((event) => event.process === 'nemesis')
      .findLast(({ f, value }) => f === 'fall-behind' && value.stage === 'in-force');
    if (last?.value.fault.kind !== 'fall-behind' || last.value.fault.writes === undefined) return;
    const [node = ''] = last.value.nodes;
    const isOver = (): boolean =>
      !observer.seesInstalls || observer.hasInstalled(node, last.time) || signal.aborted;
    const goal = observer.status(observer.leader ?? '')?.appliedIndex ?? Infinity;
    await context.until(() => isOver() || (observer.status(node)?.appliedIndex ?? 0) > goal, installWithinMs);
    if (isOver() || writes === undefined) return;
    const fault = { ...last.value.fault, target: 'followers:1', writes };
    await nemesis.runStep(
      { id: `behind-${writes}`, afterMs: 0, forMs: behindMsMax, fault },
      clock.nowNs(),
      signal,
    );
  }
}
