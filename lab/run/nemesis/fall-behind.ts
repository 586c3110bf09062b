import type { Fault } from '../../formats/plan/plan.ts';
import { linkFault } from './link-fault.ts';
import type { Nemesis, NemesisView } from './nemesis.ts';
import { bothWays } from './partition.ts';
import { missingFeature, resolveTarget } from './targets.ts';

type FallBehind = Extract<Fault, { kind: 'fall-behind' }>;

/**
 * After compaction, a node may keep up to `thresholdsKept * snapshotEntries` log entries for slow followers.
 * `snapshotEntries` is the snapshot threshold.
 */
const thresholdsKept = 1;

/** Isolates a follower until it has missed so many entries that it needs a snapshot. */
export const fallBehind: Nemesis<FallBehind> = {
  ...linkFault({
    resolve(fault, view, random) {
      const missing = fault.writes === undefined ? missingFeature(view, view.running, 'snapshot') : undefined;
      const nodes = missing ?? resolveTarget(fault.target, view, random);
      if ('reason' in nodes) return nodes;
      const rest = view.nodes.filter((node) => !nodes.includes(node));
      return { nodes, flows: bothWays(nodes, rest) };
    },
    effect: (fault: FallBehind) => ({ kind: fault.cut }),
  }),
  isDone: ({ nodes }, { view, snapshotEntries }) => hasCompacted(view(), nodes, snapshotEntries),
};

/** Returns whether every other voter has discarded the log entries that the isolated `nodes` need next. */
export function hasCompacted(view: NemesisView, nodes: readonly string[], snapshotEntries: number): boolean {
  const ends = nodes.map((node) => view.status(node)?.lastLogIndex ?? Infinity);
  const needed = Math.max(...ends) + thresholdsKept * snapshotEntries;
  const others = view.voters.filter((node) => !nodes.includes(node));
  return others.every((node) => (view.status(node)?.snapshotIndex ?? 0) > needed);
}
