import { hasMajority, isBelow, lacks, leads, type Expectation } from './expectation.ts';
import { calls, clientField, endOf, writeTo, type RecordedTransition } from './transitions.ts';

const appendsWrite: Expectation = (transition, { never }) => {
  const { input, before, after, replies } = transition;
  if (input.kind !== 'client' || input.operation !== 'write' || replies.length > 0) return false;
  if (!leads(transition)) return lacks(calls.refuse, `got a write as a ${after.role}, and did not refuse it`);
  if (
    before.lastLogIndex !== undefined &&
    never((later) => isBelow(before.lastLogIndex, later.after.lastLogIndex))
  )
    return lacks('lastLogIndex', 'got a write, but did not append it to its log');
  return false;
};

const notesAcknowledgement: Expectation = (transition, { earlier }) => {
  const { received, writes, after } = transition;
  const request = received?.success === true && leads(transition) ? received.to : undefined;
  if (request === undefined || request.term !== after.term || request.entries?.length === 0) return false;
  const end = endOf(request);
  const isNoted = writes.some(({ value }) => value === end || typeof value === 'object');
  const isKnown = ({ received: other, index }: RecordedTransition): boolean =>
    index < transition.index &&
    other?.peer === request.peer &&
    other.success !== false &&
    other.to !== undefined &&
    endOf(other.to) >= end;
  return (
    !isNoted &&
    !earlier().some(isKnown) && {
      did: `learned that ${request.peer} has entry ${end}, but set no field to that index`,
      focus: { computed: writes.at(-1)?.position },
    }
  );
};

const commitsEntry: Expectation = (transition, { earlier, never }) => {
  const { received, after } = transition;
  if (
    !leads(transition) ||
    received?.success !== true ||
    received.to === undefined ||
    received.to.entries?.at(-1)?.term !== after.term
  )
    return false;
  const end = endOf(received.to);
  return (
    never((later) => !isBelow(later.after.commitIndex, end)) &&
    hasMajority(
      transition,
      earlier(),
      ({ success, to }) => success === true && to !== undefined && endOf(to) >= end,
    ) &&
    lacks('commitIndex', `learned that a majority has entry ${end}, but did not commit it`)
  );
};

const takesEntries: Expectation = ({ request, response, before, after }) => {
  if (request?.type !== 'AppendEntries' || response?.success !== true) return false;
  // In the first step of lab 2, followers store nothing yet.
  if (after.lastLogIndex === 0) return false;
  const hasGrownBeyond = isBelow(Math.max(before.lastLogIndex ?? 0, endOf(request)), after.lastLogIndex);
  if (isBelow(after.lastLogIndex, endOf(request)) || hasGrownBeyond)
    return lacks(
      'lastLogIndex',
      `acknowledged entry ${endOf(request)}, but its log ends at ${after.lastLogIndex}`,
    );
  const commit = Math.max(before.commitIndex ?? 0, Math.min(request.leaderCommit ?? 0, endOf(request)));
  return (
    (after.commitIndex ?? commit) !== commit &&
    lacks(
      'commitIndex',
      `got leaderCommit ${request.leaderCommit} with entries up to ${endOf(request)}, and then had the commit index ${after.commitIndex}`,
    )
  );
};

/** Returns the term of the entry that the node appended or acknowledged at an index in this transition. */
function termStored(transition: RecordedTransition, index: number): number | undefined {
  const { request, response, before, after } = transition;
  if (leads(transition))
    return isBelow(before.lastLogIndex, index) && !isBelow(after.lastLogIndex, index)
      ? after.term
      : undefined;
  return response?.success === true
    ? request?.entries?.[index - 1 - (request.prevLogIndex ?? 0)]?.term
    : undefined;
}

const lastTermStored = (transitions: readonly RecordedTransition[], index: number): number | undefined =>
  transitions.flatMap((transition) => termStored(transition, index) ?? []).at(-1);

/** Otherwise a follower that rejects its leader's entries would look like a leader that does not commit. */
const recognizesEntry: Expectation = ({ request, response, after }, { earlier }) => {
  if (request?.term !== after.term || response?.success !== false) return false;
  const { prevLogIndex = 0, prevLogTerm = 0 } = request ?? {};
  const transitions = earlier();
  const sinceStart = transitions.slice(transitions.findLastIndex(({ input }) => input.kind === 'start') + 1);
  return (
    isBelow(after.snapshotIndex ?? 0, prevLogIndex) &&
    isBelow(0, after.lastLogIndex) &&
    lastTermStored(sinceStart, prevLogIndex) === prevLogTerm && {
      did: `rejected AppendEntries after entry ${prevLogIndex}, although it had acknowledged that entry`,
      focus: { decided: response.position },
    }
  );
};

const dropsConflicts: Expectation = (transition, { past }) => {
  const { request, after } = transition;
  if (request === undefined) return false;
  const end = endOf(request);
  const term = termStored(transition, end);
  if (term === undefined || !isBelow(end, after.lastLogIndex)) return false;
  const old = lastTermStored(past(), end) ?? term;
  return (
    old !== term &&
    isBelow(after.snapshotIndex ?? 0, end) &&
    lacks(
      'lastLogIndex',
      `acknowledged a conflicting entry ${end}, but its log ends at ${after.lastLogIndex}`,
    )
  );
};

const appliesEntries: Expectation = ({ before, after }, { never }) =>
  isBelow(before.commitIndex, after.commitIndex) &&
  never((later) => !isBelow(later.after.appliedIndex, after.commitIndex)) &&
  lacks('appliedIndex', `committed entry ${after.commitIndex}, but did not apply it`);

const respondsToWrite: Expectation = (transition, { earlier, never }) => {
  const { before, after } = transition;
  if (!leads(transition) || !isBelow(before.appliedIndex, after.appliedIndex)) return false;
  const transitions = earlier();
  const asked = transitions.find((each) => each.after.lastLogIndex === after.appliedIndex) ?? transition;
  const { input } = asked;
  if (input.kind !== 'client' || input.operation !== 'write') return false;
  const replies = (each: RecordedTransition): boolean =>
    each.replies.some(({ client }) => client === input.client);
  if (transitions.some(replies) || !never(replies)) return false;
  const field = clientField(asked);
  if (field === undefined)
    return { transition: asked, did: 'got a write, and did not respond', focus: { decided: undefined } };
  const did = `applied entry ${after.appliedIndex}, but did not respond to its client`;
  const removal = writeTo(transition, [field]);
  return { did, value: [field], focus: removal ? { computed: removal.position } : { lacks: calls.respond } };
};

const retriesEarlier: Expectation = (transition, { earlier, never }) => {
  const { received } = transition;
  if (!leads(transition) || received?.success !== false || received.to?.term !== transition.after.term)
    return false;
  const goesBack = ({ sent }: RecordedTransition): boolean =>
    sent.some(
      ({ peer, prevLogIndex = 0 }) =>
        peer === received.peer && isBelow(prevLogIndex, received.to?.prevLogIndex),
    );
  return (
    never(goesBack) &&
    !earlier().some(goesBack) && {
      did: `got a rejection from ${received.peer}, but did not retry with earlier entries`,
      focus: { decided: undefined },
    }
  );
};

const installsSnapshot: Expectation = ({ request, response, before, after }) =>
  request?.done === true &&
  request.term === after.term &&
  response?.nextOffset === undefined &&
  isBelow(before.commitIndex, endOf(request)) &&
  isBelow(after.lastLogIndex, endOf(request)) &&
  lacks('snapshotIndex', `acknowledged a snapshot up to entry ${endOf(request)}, but did not install it`);

const compactsLog: Expectation = ({ input, request, before, after }) =>
  input.kind !== 'start' &&
  request?.type !== 'InstallSnapshot' &&
  isBelow(before.snapshotIndex, after.snapshotIndex) &&
  after.configIndex === before.configIndex &&
  after.lastLogIndex !== before.lastLogIndex &&
  after.lastLogIndex !== (request && endOf(request)) &&
  lacks(
    'snapshotIndex',
    `took a snapshot, and the end of its log moved from ${before.lastLogIndex} to ${after.lastLogIndex}`,
  );

const takesSnapshot: Expectation = ({ input, after }) =>
  input.kind === 'client' &&
  input.operation === 'snapshot' &&
  isBelow(after.snapshotIndex, after.appliedIndex) &&
  after.voters?.length !== 0 &&
  lacks('snapshotIndex', `was asked for a snapshot, but its snapshotIndex stayed at ${after.snapshotIndex}`);

const appliesSnapshot: Expectation = ({ before, after, input }) =>
  (input.kind === 'start' || isBelow(before.snapshotIndex, after.snapshotIndex)) &&
  isBelow(after.appliedIndex, after.snapshotIndex) &&
  lacks(
    'appliedIndex',
    `had a snapshot up to entry ${after.snapshotIndex}, but the appliedIndex ${after.appliedIndex}`,
  );

export const logExpectations: readonly Expectation[] = [
  appendsWrite,
  notesAcknowledgement,
  commitsEntry,
  takesEntries,
  dropsConflicts,
  recognizesEntry,
  appliesEntries,
  respondsToWrite,
  retriesEarlier,
  installsSnapshot,
  compactsLog,
  takesSnapshot,
  appliesSnapshot,
];
