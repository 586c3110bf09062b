/** Starts a progress check when a majority seems to be stuck during the faults. A suspicion decides no verdict. */
import type { NodeId, ProgressDemand } from '../../formats/history/history.ts';
import type { RunContext } from '../run-context.ts';
import type { Majority } from '../../check/progress/progress-state.ts';
import { certainMembers } from '../../formats/history/configurations.ts';
import { isClientEvent } from '../../formats/history/operations.ts';

/** A stall takes seconds to confirm, so this adds little. */
const pollIntervalMs = 250;

/** A symptom, and the check that it calls for if it lasts. */
type Suspicion = readonly [symptom: string, demand: ProgressDemand];

/** Resolves when the signal aborts, or after the first check that is not met. */
export async function watchForStalls(context: RunContext, signal: AbortSignal): Promise<void> {
  const { progress, recorder, plan } = context;
  const served = { read: 0, write: 0 };
  /** When a request of each kind was last sent, if none has succeeded since. */
  const unservedNs = new Map<keyof typeof served, number>();
  recorder.onEvent((event) => {
    if (!isClientEvent(event) || progress.tracker.majority?.nodes.includes(event.node) !== true) return;
    const kind = event.f === 'read' ? 'read' : 'write';
    if (event.type === 'invoke') unservedNs.set(kind, event.time);
    if (event.type !== 'ok') return;
    served[kind] += 1;
    unservedNs.delete(kind);
  });
  let sinceNs = new Map<string, number>();
  while (!signal.aborted && progress.unmet.length === 0) {
    const nowNs = recorder.timeNs();
    const overdueNs = nowNs - progress.suspicionMs * 1e6;
    const { majority, cluster } = progress.tracker;
    const outages = [...unservedNs]
      .filter(([, sentNs]) => sentNs > overdueNs)
      .map(([kind]): Suspicion => [`${kind} ${served[kind]}`, demandFor(kind)]);
    const suspicions =
      majority === undefined || progress.current !== undefined || cluster.conditions.phase !== 'faults'
        ? []
        : [...outages, ...suspectStatuses(context, majority)]
            .filter(([, { property }]) => plan.judgedBy?.includes(property) !== false)
            .map(([symptom, demand]): Suspicion => [`${majority.nodes.join()} ${symptom}`, demand]);
    const before = sinceNs;
    sinceNs = new Map(suspicions.map(([symptom]) => [symptom, before.get(symptom) ?? nowNs]));
    const lasting = suspicions.find(([symptom]) => (before.get(symptom) ?? nowNs) <= overdueNs);
    if (lasting !== undefined) {
      await progress.check(lasting[1]);
      sinceNs.clear();
    }
    await context.sleep(pollIntervalMs, signal);
  }
}

/** Returns the check for a request that is not served. A leader without a no-op entry serves reads only after a write. */
export function demandFor(kind: 'read' | 'write'): ProgressDemand {
  return { property: 'available', requests: kind === 'read' ? ['write', 'read'] : ['write'] };
}

function suspectStatuses(
  { observer, configurations }: RunContext,
  { nodes, members, cuts }: Majority,
): Suspicion[] {
  const leader = observer.leaders.find((node) => nodes.includes(node));
  if (leader === undefined) return observer.hasSeen.leader ? [['no leader', demandFor('write')]] : [];
  if (cuts.length > 0 || members.length < certainMembers(configurations.possible).length) return [];
  const applied = (node: NodeId): number | undefined => observer.status(node)?.appliedIndex;
  return members
    .filter((node) => (applied(node) ?? Infinity) < (applied(leader) ?? 0))
    .map((node) => [
      `${node} at ${applied(node)}`,
      { property: 'converges', requests: ['write'], catchesUp: true },
    ]);
}
