/** Finds out when the nodes installed snapshots from a leader. */
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import type { Facts } from './facts.ts';

export interface Install {
  readonly node: NodeId;
  readonly atNs: number;
  /** The last log index that the snapshot covers, if it is known. */
  readonly index?: number | undefined;
}

/** Returns the installs in chronological order. Each node's come from the most exact source that shows any. */
export function installsIn({ plan, history, traces }: Pick<Facts, 'plan' | 'history' | 'traces'>): Install[] {
  const traced = [...(traces ?? [])].flatMap(([node, trace]) =>
    trace.flatMap(({ line, timeNs }) =>
      line.raft === 'install' ? { node, atNs: timeNs, index: line.index } : [],
    ),
  );
  const logged = history
    .filter((event) => event.f === 'snapshot-install')
    .map(({ node, time }) => ({ node, atNs: time }));
  const sources: readonly Install[][] = [traced, logged, countedIn(history)];
  return plan.nodes
    .flatMap(
      (id) =>
        sources.map((all) => all.filter(({ node }) => node === id)).find(({ length }) => length > 0) ?? [],
    )
    .toSorted((a, b) => a.atNs - b.atNs);
}

/** An install gets its earliest possible time, because a read can show its effect before a status does. */
function countedIn(history: readonly HistoryEvent[]): Install[] {
  const installs: Install[] = [];
  const known = new Map<NodeId, { readonly life: number; readonly count: number; readonly atNs: number }>();
  for (const event of history) {
    if (event.f === 'life' && event.value.state === 'up')
      known.set(event.node, { life: event.value.life, count: 0, atNs: event.time });
    if (event.f !== 'status' && event.f !== 'partial-status') continue;
    const { node, value } = event;
    const { term, snapshotsInstalled, snapshotIndex: index } = value.status;
    // A node that waits to be added may have no counters yet. In term 0, no leader has reached it.
    const count = snapshotsInstalled ?? (term === 0 ? 0 : undefined);
    const before = known.get(node);
    if (count === undefined || before?.life !== value.life) continue;
    if (count > before.count) installs.push({ node, atNs: before.atNs, index });
    known.set(node, { life: value.life, count, atNs: value.asked });
  }
  return installs;
}
