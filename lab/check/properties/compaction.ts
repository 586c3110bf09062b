/**
 * A node that takes snapshots (feature `snapshot`) keeps its log short: the number of applied entries behind
 * the last snapshot stays bounded, and so does the disk. A node that needs compacted entries is brought back.
 */
import { conclude } from '../../support/check-outcome.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { graceNs } from '../facts/calm.ts';
import { votersAt, type Facts } from '../facts/facts.ts';
import type { Poll } from '../facts/polls.ts';
import {
  allOf,
  inconclusive,
  late,
  notApplicable,
  property,
  violation,
  type Check,
  type Finding,
} from '../property.ts';
import { withoutFeature } from './skips.ts';
import { listed, seconds } from '../words.ts';

/** A node compacts after "about" the planned number of entries: under load it may be this many times late. */
const toleratedThresholds = 10;
/** Room for everything but the log: state, sessions, segments that were laid out in advance. */
const diskBytesMin = 64 * 1_024 * 1_024;
/** Room for each entry that may be in the log: the largest value a client may write, twice. */
const bytesPerEntry = 128 * 1_024;

export const compaction = property('compaction', 'safety', (facts) => {
  const { features, finalVoters, pollsByNode } = facts;
  if (!features.has('snapshot')) return notApplicable(withoutFeature('snapshot'));
  const able = finalVoters
    .flatMap((voter) => pollsByNode.get(voter)?.at(-1) ?? [])
    .filter(({ status }) => status.features.includes('snapshot'));
  const behind = leftBehind(facts);
  const back = behind.filter((one) => isBack(facts, one));
  const tooFew = {
    reason: 'no node took a snapshot, and no log grew long enough to require one',
    remedy: 'Run longer, or with a higher --rate.',
  };
  // A log that is still within the bound without any snapshot says nothing about compaction.
  const logs = able.filter(({ status }) => (status.snapshotIndex ?? 0) > 0).length;
  const noneBehind = {
    reason: 'no node was seen to need a snapshot after a fall-behind fault',
    remedy: 'Add fall-behind faults to the plan, or run longer.',
  };
  const checks = allOf(
    {
      'log-bound': { findings: longLogs(facts, able), ...conclude({ logs }, tooFew) },
      'disk-bound': diskBound(facts),
      'catch-up': {
        findings: notBroughtBack(facts, behind),
        ...conclude({ 'catch-ups': back.length }, noneBehind),
      },
    },
    tooFew,
  );
  if (checks.findings.length > 0) return checks;
  if (able.length === 0)
    return notApplicable({
      reason:
        'which configuration was in force at the end is uncertain, so no node certainly had to keep its log short; no disk outgrew its bound',
      remedy: 'Run again, or without membership faults.',
    });
  if (able.every(({ status }) => status.appliedIndex === undefined || status.snapshotIndex === undefined))
    return [
      inconclusive(
        'safety',
        'The nodes list the feature "snapshot", but their status lacks appliedIndex or snapshotIndex: with both fields it can be decided.',
        able.map(({ index }) => index),
      ),
    ];
  return {
    ...checks,
    ...(back.length > 0 && {
      holds: `Left behind what the others had compacted, and back again: ${listed(back.map(({ node }) => node))}.`,
    }),
    events: behind.map(({ index }) => index),
  };
});

function longLogs({ plan: { snapshotEntries } }: Facts, polls: readonly Poll[]): Finding[] {
  return polls.flatMap(({ node, index, answeredNs, status: { appliedIndex = 0, snapshotIndex } }) => {
    const isShort = appliedIndex - (snapshotIndex ?? appliedIndex) <= snapshotEntries * toleratedThresholds;
    if (isShort) return [];
    const summary =
      `Expected ${node} to compact after about ${snapshotEntries} applied entries, but at ${seconds(answeredNs)} it had applied ` +
      `${appliedIndex} and its last snapshot was at ${snapshotIndex}.`;
    return [violation({ summary, events: [index] })];
  });
}

function diskBound({ plan, history }: Facts): Check {
  const usage = history.findLast((event) => event.f === 'usage');
  const unmeasured = { reason: 'no disk usage was recorded', remedy: 'Run with --cluster process.' };
  if (usage === undefined) return { findings: [], skipped: unmeasured };
  const bound = diskBytesMin + plan.snapshotEntries * toleratedThresholds * bytesPerEntry;
  const disks = Object.entries(usage.value.diskBytes);
  const findings = disks
    .filter(([, bytes]) => bytes > bound)
    .map(([node, bytes]) =>
      violation({
        summary: `Expected the disk of ${node} to stay below ${mebibytes(bound)} MiB, since it compacts its log, but at ${seconds(usage.time)} it held ${mebibytes(bytes)} MiB.`,
        events: [usage.index],
      }),
    );
  return { findings, ...conclude({ disks: disks.length }, unmeasured) };
}

function mebibytes(bytes: number): number {
  return Math.round(bytes / 1_024 / 1_024);
}

/** A node that lacked compacted entries when it was healed. */
interface LeftBehind {
  readonly node: NodeId;
  readonly healedNs: number;
  readonly index: number;
  /** The end of its log then, and the index up to which every other voter had compacted its own. */
  readonly lastLogIndex: number;
  readonly compacted: number;
}

/** Finds them by the statuses before the lab lifted the cut. A node that tells no indices proves nothing. */
function leftBehind(facts: Facts): LeftBehind[] {
  return facts.history.flatMap((event) => {
    if (event.f !== 'fall-behind' || event.value.stage !== 'ends') return [];
    const { index, time: healedNs } = event;
    const voters = votersAt(facts, healedNs);
    const before = (node: NodeId): Poll | undefined =>
      facts.pollsByNode.get(node)?.findLast(({ answeredNs }) => answeredNs <= healedNs);
    return event.value.nodes.flatMap((node) => {
      const lastLogIndex = before(node)?.status.lastLogIndex;
      const others = voters.filter((voter) => voter !== node);
      const compacted = Math.min(...others.map((voter) => before(voter)?.status.snapshotIndex ?? 0));
      if (lastLogIndex === undefined || others.length === 0 || compacted <= lastLogIndex) return [];
      return [{ node, healedNs, index, lastLogIndex, compacted }];
    });
  });
}

function isBack(facts: Facts, { node, healedNs, compacted }: LeftBehind): boolean {
  const polls = pollsSince(facts, node, healedNs);
  return polls.some(({ status }) => (status.appliedIndex ?? 0) >= compacted);
}

function pollsSince({ pollsByNode }: Facts, node: NodeId, sinceNs: number): readonly Poll[] {
  return pollsByNode.get(node)?.filter(({ askedNs }) => askedNs >= sinceNs) ?? [];
}

function notBroughtBack(facts: Facts, behind: readonly LeftBehind[]): Finding[] {
  return behind.flatMap((one) => {
    const { node, healedNs, index, lastLogIndex, compacted } = one;
    if (isBack(facts, one)) return [];
    // It is owed while the node is a member, and only once nothing stood in the way for long enough.
    const calm = facts.settled.find(
      ({ configuration, fromNs, toNs }) =>
        configuration.voters.includes(node) && toNs - Math.max(fromNs, healedNs) >= graceNs(facts),
    );
    const last = pollsSince(facts, node, healedNs).at(-1);
    if (calm === undefined || last?.status.appliedIndex === undefined) return [];
    const summary =
      `Expected ${node}, whose log ended at ${lastLogIndex} when the others had compacted up to ${compacted}, to be brought back by a snapshot after it was healed ` +
      `at ${seconds(healedNs)}, but at ${seconds(last.answeredNs)} it had applied ${last.status.appliedIndex}.`;
    const measured = { fromNs: Math.max(calm.fromNs, healedNs), toNs: calm.toNs };
    return [late(facts, measured, graceNs(facts), { summary, events: [index, last.index] })];
  });
}
