/**
 * Checks that status fields never decrease: `term`, `commitIndex`, `appliedIndex` and `snapshotIndex` within
 * one incarnation, and `term` and `snapshotIndex` across restarts too. Within one incarnation, `lastLogIndex`
 * must also never fall below the commit index. If a status has `persistedTerm`, a restart must keep only that
 * term.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Evidence } from '../../evidence.ts';
import type { Facts } from '../../facts/facts.ts';
import type { Poll } from '../../facts/polls.ts';
import { violation } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { runToTheEnd } from '../skips.ts';
import { seconds } from '../../format.ts';

const monotonicPerIncarnation = ['term', 'commitIndex', 'appliedIndex', 'snapshotIndex'] as const;
const monotonicAcrossRestarts = ['term', 'snapshotIndex'] as const;

type Field = (typeof monotonicPerIncarnation)[number];
interface Peak {
  readonly value: number;
  readonly poll: Poll;
}
type Peaks = Map<Field, Peak>;

/** Reports the first forbidden decrease of each status field on each node. */
export function decreasedFields(facts: Facts): Check {
  const { history, polls, pollsByNode, guarantees } = facts;
  // A node forgets everything when the lab wipes its disk, so compare only the statuses between two wipes.
  const wipes = history.filter((event) => event.f === 'emptied');
  const perDisk = [...pollsByNode].flatMap(([node, nodePolls]) => {
    const diskAt = (atNs: number): number =>
      wipes.filter((wipe) => wipe.node === node && wipe.time <= atNs).length;
    const certain = nodePolls
      // The lab makes up the status of a store's node that is no member.
      .filter(({ status }) => guarantees.runsAsNonMember || status.role !== 'idle')
      .filter(({ askedNs, answeredNs }) => diskAt(askedNs) === diskAt(answeredNs));
    return [...Map.groupBy(certain, ({ askedNs }) => diskAt(askedNs)).values()];
  });
  return {
    findings: perDisk.flatMap((diskPolls) => decreasesIn(facts, diskPolls).map(violation)),
    ...conclude(
      { 'status pairs': polls.length - pollsByNode.size },
      { reason: 'no node responded to GET /status twice', remedy: runToTheEnd },
    ),
  };
}

function decreasesIn(facts: Facts, nodePolls: readonly Poll[]): Evidence[] {
  const evidence = new Map<string, Evidence>();
  const report = (invariant: string, found: Evidence): void => {
    if (!evidence.has(invariant)) evidence.set(invariant, found);
  };
  const ever: Peaks = new Map();
  const peaksByIncarnation = new Map<number, Peaks>();
  const storedCommits = new Map<number, Peaks>();
  const before = nodePolls.values();
  let earlier = before.next();

  // Status polls can overlap, so responses may arrive out of order. Therefore a status is compared only with
  // the statuses that had arrived before its own request was sent.
  for (const poll of nodePolls.toSorted((a, b) => a.askedNs - b.askedNs)) {
    while (earlier.done !== true && earlier.value.answeredNs <= poll.askedNs) {
      raise(ever, monotonicAcrossRestarts, persistedPart(earlier.value));
      const { life, status } = earlier.value;
      if (life !== undefined) {
        raise(peaksOf(peaksByIncarnation, life), monotonicPerIncarnation, earlier.value);
        if ((status.commitIndex ?? 0) <= (status.lastLogIndex ?? -1))
          raise(peaksOf(storedCommits, life), ['commitIndex'], earlier.value);
      }
      earlier = before.next();
    }
    for (const field of monotonicAcrossRestarts) {
      const peak = lower(ever, field, poll);
      if (peak === undefined) continue;
      const decrease = describeDecrease(facts, field, peak, poll);
      report(`${field} ever`, decrease);
      // A decrease in a running node and a loss in a restart are different bugs, so report one of each.
      if (decrease.rule !== evidence.get(`${field} ever`)?.rule) report(`${field} again`, decrease);
      // Continue from the lower value, so that the same decrease is not seen again after a restart.
      ever.set(field, { value: persistedPart(poll).status[field] ?? 0, poll });
    }
    if (poll.life === undefined) continue;
    const peaks = peaksOf(peaksByIncarnation, poll.life);
    for (const field of monotonicPerIncarnation) {
      const peak = lower(peaks, field, poll);
      if (peak !== undefined && !evidence.has(`${field} ever`))
        report(field, describeDecrease(facts, field, peak, poll));
    }
    // A store's commit index may be ahead of its own log, as that of a leader that writes its disk while it replicates
    // (thesis §10.2.1). So only the loss of a committed entry that it had counts.
    const short = facts.guarantees.reportsExactStatus
      ? logBelowCommit(peaks, poll, poll.status.commitIndex)
      : logBelowCommit(peaksOf(storedCommits, poll.life), poll);
    if (short !== undefined) report('lastLogIndex', short);
  }
  return [...evidence.values()];
}

function persistedPart(poll: Poll): Poll {
  const { persistedTerm } = poll.status;
  return persistedTerm === undefined ? poll : { ...poll, status: { ...poll.status, term: persistedTerm } };
}

function peaksOf(peaksByIncarnation: Map<number, Peaks>, life: number): Peaks {
  const peaks = peaksByIncarnation.get(life) ?? new Map<Field, Peak>();
  peaksByIncarnation.set(life, peaks);
  return peaks;
}

function raise(peaks: Peaks, fields: readonly Field[], poll: Poll): void {
  for (const field of fields) {
    const value = poll.status[field];
    const peak = peaks.get(field);
    // A value that has survived a restart was not lost in it.
    const hasSurvived = value === peak?.value && poll.life !== undefined && poll.life !== peak?.poll.life;
    if (value !== undefined && (value > (peak?.value ?? -1) || hasSurvived))
      peaks.set(field, { value, poll });
  }
}

function lower(peaks: Peaks, field: Field, poll: Poll): Peak | undefined {
  const peak = peaks.get(field);
  const value = poll.status[field];
  return peak !== undefined && value !== undefined && value < peak.value ? peak : undefined;
}

function describeDecrease(facts: Facts, field: Field, peak: Peak, poll: Poll): Evidence {
  const isSameIncarnation = peak.poll.life === poll.life;
  const when = isSameIncarnation ? 'while the process is running' : 'even across a restart';
  const isInstalled = field === 'snapshotIndex' && receivedOlderSnapshot(facts, peak.poll, poll);
  return {
    summary:
      `Expected ${field} of ${poll.node} never to decrease, ${when}, but it was ${peak.value} at ${seconds(peak.poll.answeredNs)} ` +
      `and ${poll.status[field]} at ${seconds(poll.answeredNs)}${isInstalled ? ', after a leader had sent it that older snapshot' : ''}.`,
    events: [peak.poll.index, poll.index],
    fields: [field === 'term' ? 'persistedTerm' : field],
    ...(isInstalled ? { rule: 'installs-news' } : ruleOf(field, isSameIncarnation)),
  };
}

/** Whether the snapshot of the later status reached the node after the earlier status, and before any restart. */
function receivedOlderSnapshot(
  { history, messages = [] }: Facts,
  earlier: Poll,
  { node, status, answeredNs }: Poll,
): boolean {
  const end = history.find(
    (event) =>
      event.time > earlier.answeredNs &&
      ((event.f === 'life' && event.value.state === 'down') || event.f === 'exit') &&
      event.node === node,
  );
  const untilNs = Math.min(end?.time ?? Infinity, answeredNs);
  const requests = new Set<number>();
  return messages.some((line) => {
    if (
      'call' in line &&
      line.to === node &&
      line.call.type === 'InstallSnapshot' &&
      line.call.lastIncludedIndex === status.snapshotIndex
    )
      requests.add(line.id);
    const hasArrived =
      'delivered' in line ? requests.has(line.delivered) : 'answer' in line && requests.has(line.re);
    return hasArrived && line.time >= earlier.askedNs && line.time <= untilNs;
  });
}

function ruleOf(field: Field, isSameIncarnation: boolean): Pick<Evidence, 'rule'> {
  if (field === 'term') return { rule: isSameIncarnation ? 'terms-grow' : 'term-remembered' };
  return field === 'snapshotIndex' && !isSameIncarnation ? { rule: 'snapshot-remembered' } : {};
}

function logBelowCommit(peaks: Peaks, poll: Poll, commitIndex?: number): Evidence | undefined {
  const { lastLogIndex } = poll.status;
  if (lastLogIndex === undefined) return undefined;
  const earlier = peaks.get('commitIndex');
  const committed = Math.max(commitIndex ?? 0, earlier?.value ?? 0);
  if (lastLogIndex >= committed) return undefined;
  const events = earlier === undefined || commitIndex === committed ? [] : [earlier.poll.index];
  return {
    summary:
      `Expected the log of ${poll.node} never to be truncated below its commit index, but at ${seconds(poll.answeredNs)} its lastLogIndex was ` +
      `${lastLogIndex}, although it had reported commitIndex ${committed}.`,
    rule: 'committed-never-changes',
    events: [...events, poll.index],
    fields: ['commitIndex', 'lastLogIndex'],
  };
}
