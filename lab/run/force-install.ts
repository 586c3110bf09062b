/** Keeps a follower behind for longer and longer, until a store that compacts by itself sends it a snapshot. */
import { behindMsMax } from '../formats/plan/generate/store-rounds.ts';
import type { NemesisRunner } from './nemesis-runner.ts';

/** By default, etcd and openraft keep up to 6,000 entries, and hashicorp/raft and raftexample up to 20,000. */
const writesOfAttempts = [6_500, 25_000];
/** A leader backs off from an unreachable follower, for longer after a longer absence. */
const installWithinMs = { first: 5_000, later: 15_000 };

export async function forceInstall(nemesis: NemesisRunner): Promise<void> {
  const { context } = nemesis;
  const { observer, recorder, clock, signal } = context;
  for (const writes of [...writesOfAttempts, undefined]) {
    const last = recorder.events
      .filter((event) => event.process === 'nemesis')
      .findLast(({ f, value }) => f === 'fall-behind' && value.stage === 'in-force');
    if (last?.value.fault.kind !== 'fall-behind' || last.value.fault.writes === undefined) return;
    const [node] = last.value.nodes;
    if (node === undefined) return;
    const isOver = (): boolean =>
      !observer.seesInstalls || observer.hasInstalled(node, last.time) || signal.aborted;
    const withinMs = installWithinMs[writes === writesOfAttempts[0] ? 'first' : 'later'];
    const { leader } = observer;
    const goal = (leader === null ? undefined : observer.status(leader)?.appliedIndex) ?? Infinity;
    await context.until(() => isOver() || (observer.status(node)?.appliedIndex ?? 0) > goal, withinMs);
    if (isOver() || writes === undefined) return;
    const fault = { ...last.value.fault, target: 'followers:1', writes };
    await nemesis.runStep(
      { id: `behind-${writes}`, afterMs: 0, forMs: behindMsMax, fault },
      clock.nowNs(),
      signal,
    );
  }
}
