/**
 * Answers that miss a write which was acknowledged before the question. The reason follows from the entries
 * that the node had applied by then, and from its role.
 */
import type { ClientEvent, NodeId } from '../../formats/history/history.ts';
import { hasWritten, type Operation } from '../../formats/history/operations.ts';
import type { Traces, TraceEvent } from '../../formats/history/trace.ts';
import { nodeOf } from '../describe-operation.ts';
import type { BrokenRule, Report } from './breach.ts';
import { isPlain, placeOf, type ValuePlace, type ValuePlaces } from './places.ts';
import type { TracedLeadership, TracedCluster } from './traced-cluster.ts';

/** The first of a key tell enough: a broken node gives thousands. */
const answersOfKeyMax = 20;
/** Lines are heard a little after they are printed. */
const heardWithinNs = 1e8;

export function lookAtOldAnswers(
  operations: readonly Operation[],
  places: ValuePlaces,
  traces: Traces,
  cluster: TracedCluster,
  report: Report,
): void {
  for (const old of oldAnswers(operations, places)) {
    const { answer, source, missed } = old;
    const trace = traces.get(nodeOf(answer)) ?? [];
    const restored = trace.findLast(
      (event) =>
        event.timeNs < answer.endNs && (event.line.raft === 'install' || event.line.raft === 'start'),
    );
    const began = restored === undefined ? 0 : positionOf(restored);
    if (source !== undefined && source.last > missed.index) {
      // A node that began after the first time knows it from its snapshot alone, which may lack it.
      if (source.index > began) lookAtRepeated(old, source, report);
      continue;
    }
    if (restored !== undefined && began >= missed.index) {
      lookAtRestored(old, restored, report);
      continue;
    }
    if (answer.f !== 'read') continue;
    const leadership = leadershipAt(nodeOf(answer), answer, cluster);
    if (leadership === undefined) lookAtFollowersRead(old, trace, places, report);
    else lookAtLeadersRead(old, leadership, trace, cluster, report);
  }
}

interface OldAnswer {
  readonly answer: Operation;
  /** The place of the value in the answer; undefined if the answer had none. */
  readonly source: ValuePlace | undefined;
  /** The newest write that was acknowledged before it was asked for. */
  readonly missed: ValuePlace;
}

function* oldAnswers(operations: readonly Operation[], places: ValuePlaces): Iterable<OldAnswer> {
  for (const ofKey of Map.groupBy(operations, ({ key }) => key).values()) {
    const written = ofKey
      .flatMap((one) => {
        const place = hasWritten(one.completion) ? placeOf(one, places) : undefined;
        return place === undefined ? [] : [{ ...place, endNs: one.endNs }];
      })
      .toSorted((a, b) => a.endNs - b.endNs);
    let next = 0;
    let missed: ValuePlace | undefined;
    let found = 0;
    for (const answer of ofKey) {
      for (; (written[next]?.endNs ?? Infinity) < answer.startNs; next += 1) {
        const one = written[next];
        if (one !== undefined && one.index > (missed?.index ?? 0)) missed = one;
      }
      const value = valueIn(answer.completion);
      if (missed === undefined || value === undefined) continue;
      const source = isPlain(value) ? places.get(value) : undefined;
      const isKnown = value === null || source !== undefined;
      if (!isKnown || (source?.index ?? 0) >= missed.index) continue;
      yield { answer, source, missed };
      found += 1;
      if (found === answersOfKeyMax) break;
    }
  }
}

/** The value that a read found, or a comparison that did not match. */
function valueIn(completion: ClientEvent | undefined): string | null | undefined {
  if (completion?.type !== 'ok' || completion.f === 'write') return undefined;
  return completion.f === 'read' ? completion.value : completion.value.value;
}

/** The last entry in the state that ends, or begins, with a line. */
function positionOf({ line }: TraceEvent): number {
  if (line.raft === 'start') return line.snapshot;
  return line.raft === 'install' || line.raft === 'apply' ? line.index : 0;
}

/** A command that was sent again stands in the log twice, and has to take effect once. */
function lookAtRepeated({ answer, missed }: OldAnswer, source: ValuePlace, report: Report): void {
  const says = `answered for ${answer.key} with entry ${source.last}, which is entry ${source.index} again: ${missed.index} came between`;
  report({ rule: 'retries-once', says }, { node: nodeOf(answer), term: missed.term, operation: answer }, [
    source,
    missed,
  ]);
}

/** The node went back to a snapshot that should have had the missed write. */
function lookAtRestored({ answer, missed }: OldAnswer, restored: TraceEvent, report: Report): void {
  const node = nodeOf(answer);
  const says = `answered for ${answer.key} without entry ${missed.index}, which is in the snapshot that it began with`;
  report({ rule: 'snapshots-are-whole', says }, { node, term: missed.term, operation: answer }, [
    { node, event: restored },
    missed,
  ]);
}

/** A follower may have asked a leader. It has answered by itself if the answer is exactly its own state. */
function lookAtFollowersRead(
  { answer, source, missed }: OldAnswer,
  trace: readonly TraceEvent[],
  places: ValuePlaces,
  report: Report,
): void {
  const node = nodeOf(answer);
  // One that has nothing yet may be about to use a snapshot, and that may lack something.
  const last = trace.findLast((event) => event.timeNs < answer.endNs && positionOf(event) > 0);
  if (last === undefined || positionOf(last) >= missed.index) return;
  const own = [...places.values()].filter(
    ({ command, index }) => command.split(' ').includes(answer.key) && index <= positionOf(last),
  );
  if ((source?.index ?? 0) !== Math.max(0, ...own.map(({ index }) => index))) return;
  const says = `answered a read of ${answer.key} when it had applied entries up to ${positionOf(last)}: it missed entry ${missed.index}`;
  report({ rule: 'reads-wait-for-applying', says }, { node, term: missed.term, operation: answer }, [
    { node, event: last },
    missed,
  ]);
}

function lookAtLeadersRead(
  { answer, missed }: OldAnswer,
  leadership: TracedLeadership,
  trace: readonly TraceEvent[],
  { leaderships }: TracedCluster,
  report: Report,
): void {
  const { node, term, settled } = leadership;
  const by = { node, term, operation: answer };
  const other = leaderships.find((one) => one.term > term && one.event.timeNs < answer.startNs);
  const what = `answered a read of ${answer.key} as the leader of term ${term}`;
  if (other !== undefined && other.term <= missed.term) {
    const says = `${what}, when ${other.node} led term ${other.term} already: it missed entry ${missed.index}`;
    report({ rule: 'reads-need-round', says }, by, [leadership, other, missed]);
    return;
  }
  const applied = trace.find(({ line }) => line.raft === 'apply' && line.index === missed.index);
  // If the node had applied the write by then, the lines do not show the mistake.
  if (applied === undefined || applied.timeNs < answer.startNs) return;
  const broken: BrokenRule =
    settled !== undefined && settled.timeNs < answer.startNs
      ? { rule: 'reads-wait-for-applying', says: `${what}, before it had applied entry ${missed.index}` }
      : {
          rule: 'reads-need-own-term',
          says: `${what}, before an entry of that term was committed: it missed entry ${missed.index}`,
        };
  report(broken, by, [leadership, missed]);
}

/** The term that a node led when it answered; undefined if that is uncertain. */
function leadershipAt(
  node: NodeId,
  { startNs, endNs }: Operation,
  { leaderships, votes }: TracedCluster,
): TracedLeadership | undefined {
  const latest = leaderships.findLast((one) => one.node === node && one.event.timeNs < startNs);
  if (latest === undefined) return undefined;
  const isOver = votes.some(
    (vote) => vote.node === node && vote.term > latest.term && vote.event.timeNs < endNs + heardWithinNs,
  );
  return isOver ? undefined : latest;
}
