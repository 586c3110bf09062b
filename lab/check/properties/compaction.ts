/**
 * Checks log compaction for nodes with the `snapshot` feature:
 * - the number of applied entries after the last snapshot stays bounded,
 * - the disk usage stays bounded, and
 * - a lagging node catches up even if the entries that it needs have been compacted.
 */
import { conclude } from '../../support/check-outcome.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { votersAt, type Facts } from '../facts/facts.ts';
import type { Poll } from '../facts/polls.ts';
import { inconclusive, violation, type PropertyFinding } from '../finding.ts';
import { allOf, notApplicable, property, type Check } from '../property.ts';
import { unlessGuaranteed, withoutFeature } from './skips.ts';
import { listed, seconds } from '../format.ts';

/**
 * The log may grow to this multiple of the plan's snapshot threshold, since compaction can lag under load.
 */
const toleratedThresholds = 10;
/** The disk allowance for everything except log entries: state, sessions and preallocated segments. */
const diskBytesMin = 64 * 1_024 * 1_024;
/** The disk allowance per log entry: twice the largest value that a client may write. */
const bytesPerEntry = 128 * 1_024;

export const compaction = property('compaction', 'safety', (facts) => {
  const { features, finalVoters, pollsByNode } = facts;
  if (!features.has('snapshot')) return notApplicable(withoutFeature('snapshot', facts));
  const finalPolls = finalVoters
    .flatMap((voter) => pollsByNode.get(voter)?.at(-1) ?? [])
    .filter(({ status }) => status.features.includes('snapshot'));
  const behind = laggingNodes(facts);
  const caughtUp = behind.filter((lagging) => hasCaughtUp(facts, lagging));
  const tooFew = {
    reason: 'no node took a snapshot, and no log grew long enough to require one',
    remedy: 'Run longer or faster (test --time, --rate).',
  };
  // Only a log with a snapshot shows that compaction works. A short log without one proves nothing.
  const logs = finalPolls.filter(({ status }) => (status.snapshotIndex ?? 0) > 0).length;
  const noneBehind = {
    reason: 'no node was seen to need a snapshot after a fall-behind fault',
    remedy: 'Add fall-behind faults to the plan, or run longer.',
  };
  const unbound = unlessGuaranteed(facts, 'keepsSizeLimits');
  const checks = allOf(
    {
      'log-bound': unbound ?? { findings: longLogs(facts, finalPolls), ...conclude({ logs }, tooFew) },
      'disk-bound': unbound ?? diskBound(facts),
      // A node that never catches up fails a progress check.
      'catch-up': {
        findings: [],
        ...conclude({ 'catch-ups': caughtUp.length }, noneBehind),
      },
    },
    unbound === undefined ? tooFew : noneBehind,
  );
  if (checks.findings.length > 0 || (unbound !== undefined && caughtUp.length === 0)) return checks;
  if (finalPolls.length === 0)
    return notApplicable({
      reason:
        'the final configuration is unknown, so no node was definitely required to compact its log; disk usage stayed within its bound',
      remedy: 'Run again, or without membership faults.',
    });
  if (
    finalPolls.every(({ status }) => status.appliedIndex === undefined || status.snapshotIndex === undefined)
  )
    return [
      inconclusive(
        'safety',
        'The nodes list the feature "snapshot", but their status has no appliedIndex or no snapshotIndex. Report both fields so that compaction can be checked.',
        finalPolls.map(({ index }) => index),
      ),
    ];
  return {
    ...checks,
    ...(caughtUp.length > 0 && {
      holds: `These nodes caught up although the other nodes had compacted the entries that they were missing: ${listed(caughtUp.map(({ node }) => node))}.`,
    }),
    events: behind.map(({ index }) => index),
  };
});

function longLogs({ plan: { snapshotEntries } }: Facts, polls: readonly Poll[]): PropertyFinding[] {
  return polls.flatMap(({ node, index, answeredNs, status: { appliedIndex = 0, snapshotIndex } }) => {
    const isShort = appliedIndex - (snapshotIndex ?? appliedIndex) <= snapshotEntries * toleratedThresholds;
    if (isShort) return [];
    const summary =
      `Expected ${node} to compact its log after about ${snapshotEntries} applied entries, but at ${seconds(answeredNs)} it had applied up to index ` +
      `${appliedIndex} and its last snapshot was at index ${snapshotIndex}.`;
    return [violation({ summary, events: [index], fields: ['appliedIndex', 'snapshotIndex'] })];
  });
}

function diskBound({ plan, history }: Facts): Check {
  const usage = history.findLast((event) => event.f === 'usage');
  const unmeasured = {
    reason: 'no disk usage was recorded',
    remedy: 'If the node can run without a container, use --cluster process.',
  };
  if (usage === undefined) return { findings: [], skipped: unmeasured };
  const bound = diskBytesMin + plan.snapshotEntries * toleratedThresholds * bytesPerEntry;
  const disks = Object.entries(usage.value.diskBytes);
  const findings = disks
    .filter(([, bytes]) => bytes > bound)
    .map(([node, bytes]) =>
      violation({
        summary: `Expected the disk usage of ${node} to stay below ${mebibytes(bound)} MiB, since it compacts its log, but at ${seconds(usage.time)} it was ${mebibytes(bytes)} MiB.`,
        events: [usage.index],
      }),
    );
  return { findings, ...conclude({ disks: disks.length }, unmeasured) };
}

function mebibytes(bytes: number): number {
  return Math.round(bytes / 1_024 / 1_024);
}

/**
 * A node that needed a snapshot when its partition was healed, because the other voters had compacted the
 * entries that it was missing.
 */
interface LaggingNode {
  readonly node: NodeId;
  readonly healedNs: number;
  readonly index: number;
  /** The node's last log index at the time of the heal. */
  readonly lastLogIndex: number;
  /** The index up to which every other voter had compacted its log at the time of the heal. */
  readonly compacted: number;
}

/**
 * Finds the nodes that needed a snapshot when a `fall-behind` fault was healed. It compares the last status
 * of each node before the heal. Nodes that do not report log indexes are ignored.
 */
function laggingNodes(facts: Facts): LaggingNode[] {
  return facts.history.flatMap((event) => {
    if (event.f !== 'fall-behind' || event.value.stage !== 'ends') return [];
    const { index, time: healedNs } = event;
    const before = (node: NodeId): Poll | undefined =>
      facts.pollsByNode.get(node)?.findLast(({ answeredNs }) => answeredNs <= healedNs);
    // After a change with an unknown outcome, a removed node still counts as a possible voter.
    const voters = votersAt(facts, healedNs).filter((voter) => before(voter)?.status.role !== 'idle');
    return event.value.nodes.flatMap((node) => {
      const lastLogIndex = before(node)?.status.lastLogIndex;
      const others = voters.filter((voter) => voter !== node);
      const compacted = Math.min(...others.map((voter) => before(voter)?.status.snapshotIndex ?? 0));
      if (lastLogIndex === undefined || others.length === 0 || compacted <= lastLogIndex) return [];
      return [{ node, healedNs, index, lastLogIndex, compacted }];
    });
  });
}

function hasCaughtUp(facts: Facts, { node, healedNs, compacted }: LaggingNode): boolean {
  const polls = pollsSince(facts, node, healedNs);
  return polls.some(({ status }) => (status.appliedIndex ?? 0) >= compacted);
}

function pollsSince({ pollsByNode }: Facts, node: NodeId, sinceNs: number): readonly Poll[] {
  return pollsByNode.get(node)?.filter(({ askedNs }) => askedNs >= sinceNs) ?? [];
}
