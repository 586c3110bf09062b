import { behindMsMax } from '../formats/plan/generate/store-rounds.ts';
import type { Context, ResolvedFault } from './nemesis/nemesis.ts';
import type { RunContext } from './run-context.ts';

/** Many stores compact on a timer, so a longer absence also waits longer after its writes. */
const waitMs = { min: 1_000, perWrite: 1 };

/** Lets the other voters grow and compact their logs while `nodes` are isolated. */
export async function leaveBehind(
  { clock, cluster }: RunContext,
  { clients, operator, view, sleep }: Context,
  { step, nodes, writes, forMs }: ResolvedFault & { readonly writes: number; readonly forMs: number },
  signal: AbortSignal,
): Promise<void> {
  const untilNs = clock.nowNs() + Math.min(forMs, behindMsMax) * 1e6;
  const leftMs = (): number => (signal.aborted ? 0 : Math.max(0, (untilNs - clock.nowNs()) / 1e6));
  const others = view().voters.filter((node) => !nodes.includes(node));
  if (others.length === 0) return;
  await clients.fillLog(others, writes, () => leftMs() > 0);
  if (cluster.takesSnapshots === true && !signal.aborted)
    await Promise.all(others.map((node) => operator.takeSnapshot(step, node)));
  await sleep(Math.min(leftMs(), Math.max(waitMs.min, waitMs.perWrite * writes)));
}
