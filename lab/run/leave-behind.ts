import { hasCompacted } from './nemesis/fall-behind.ts';
import type { Context, ResolvedFault } from './nemesis/nemesis.ts';
import type { RunContext } from './run-context.ts';

/** How long a follower stays behind, at most. A slow store would take minutes for `writesBeyondDefaults`. */
const behindMsMax = 45_000;

/** Enough for a node that compacts after `snapshotEntries`, and keeps as many. */
const thresholdsBehind = 6;

/** By default, etcd and openraft keep up to 6,000 entries, and hashicorp/raft and raftexample up to 20,000. */
const writesBeyondDefaults = [6_500, 25_000];

/** Many stores compact on a timer, so a longer absence also waits longer after its writes. */
const waitMs = { min: 1_000, perWrite: 0.3 };

/** Returns how many writes a node may have to miss until it needs a snapshot, the fewest first. */
export function writesToFallBehind({ plan }: RunContext): number[] {
  return [
    Math.min(thresholdsBehind * plan.snapshotEntries, ...writesBeyondDefaults),
    ...writesBeyondDefaults,
  ];
}

/** Lets the other voters grow and compact their logs while `nodes` are isolated. */
export async function leaveBehind(
  context: RunContext,
  { clients, operator, view, snapshotEntries }: Context,
  { step, nodes, writes, forMs }: ResolvedFault & { readonly writes: number; readonly forMs: number },
  signal: AbortSignal,
): Promise<void> {
  const { clock, cluster, guarantees } = context;
  const untilNs = clock.nowNs() + Math.min(forMs, behindMsMax) * 1e6;
  const leftMs = (): number => (signal.aborted ? 0 : Math.max(0, (untilNs - clock.nowNs()) / 1e6));
  const others = view().voters.filter((node) => !nodes.includes(node));
  if (others.length === 0) return;
  // Only the contract limits how many entries a node keeps behind its snapshot.
  const isCompacted = (): boolean =>
    guarantees.keepsSizeLimits && hasCompacted(view(), nodes, snapshotEntries);
  await clients.fillLog(others, writes, () => leftMs() > 0 && !isCompacted());
  if (cluster.takesSnapshots === true && !signal.aborted)
    await Promise.all(others.map((node) => operator.takeSnapshot(step, node)));
  await context.until(
    isCompacted,
    Math.min(leftMs(), Math.max(waitMs.min, waitMs.perWrite * writes)),
    signal,
  );
}
