/** What a node went through in a run, as its messages tell it. */
import type { Answer } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { lastIndexIn, isPreVote, isVoteRequest } from '../harness/calls.ts';
import { isAppending, type Append, type HeardCall } from './heard-calls.ts';
import type { Receivers, Step } from '../steps/steps.ts';

/** Steps that belong together, and when they began. */
export interface StepGroup {
  readonly atNs: number;
  readonly steps: readonly Step[];
}

/** The node and its peers by the names that they have in a small test. */
export interface Cast {
  readonly node: NodeId;
  /** The names of the peers there: n2, n3, … */
  readonly peers: readonly string[];
  readonly nameOf: (peer: NodeId) => string | undefined;
}

const writesMax = 4;
const repeatedMax = 5;
export const twoWrites: readonly Step[] = [
  { do: 'write', key: 'y' },
  { do: 'write', key: 'x' },
];

export function* heardSteps(exchanges: readonly HeardCall[], cast: Cast): Iterable<StepGroup> {
  yield* elections(exchanges, cast);
  yield* changes(exchanges, cast);
  yield* unfoundedCommits(exchanges, cast);
  yield* callsOfPeers(exchanges, cast);
}

/** The node called an election: by whom it was elected, or refused, before it led. */
function* elections(exchanges: readonly HeardCall[], { node, peers, nameOf }: Cast): Iterable<StepGroup> {
  const byTerm = Map.groupBy(
    exchanges.filter(({ from }) => from === node),
    ({ call }) => call.term,
  );
  const starts = [...byTerm].flatMap(([term, ofTerm]) => {
    const voteRequests = ofTerm.filter(({ call }) => isVoteRequest(call));
    const [first] = voteRequests;
    return first === undefined ? [] : [{ term, ofTerm, voteRequests, first }];
  });
  for (const [at, { term, ofTerm, voteRequests, first }] of starts.entries()) {
    const ledNs = ofTerm.find(isAppending)?.atNs ?? Infinity;
    const namesOf = (some: readonly HeardCall[]): string[] =>
      [...new Set(some.flatMap(({ to }) => nameOf(to) ?? []))].toSorted();
    const answering = (wants: (answer: Answer) => boolean): string[] =>
      namesOf(voteRequests.filter(({ reply }) => reply && reply.atNs <= ledNs && wants(reply.answer)));
    const by = answering(({ voteGranted }) => voteGranted === true);
    const against = answering((answer) => answer.voteGranted === false && answer.term === term);
    // Answers that a wrong node may take for votes in an election that has begun since.
    const nextNs = starts[at + 1]?.first.atNs ?? Infinity;
    const lateVotes = voteRequests.filter(({ reply }) => isGranted(reply) && reply.atNs > nextNs);
    const preVotes = (byTerm.get(term - 1) ?? []).filter(({ call }) => isPreVote(call));
    const late = namesOf([...beyondMajority(preVotes, peers.length), ...lateVotes]);
    const isElected = ledNs < Infinity;
    const step: Step = {
      do: 'elect',
      by,
      ...(against.length > 0 && { against }),
      // A node that was elected by enough needed no others.
      ...(late.length > 0 && !(isElected && by.length * 2 >= peers.length) && { late }),
    };
    yield { atNs: first.atNs, steps: [step] };
  }
}

const isGranted = (reply: HeardCall['reply']): reply is NonNullable<HeardCall['reply']> =>
  reply?.answer.voteGranted === true;

/** The node calls its election when a majority would vote for it. Later answers to pre-votes arrive in the election. */
function beyondMajority(preVotes: readonly HeardCall[], peers: number): readonly HeardCall[] {
  const granted = preVotes.filter(({ reply }) => isGranted(reply));
  return granted
    .toSorted((one, other) => (one.reply?.atNs ?? 0) - (other.reply?.atNs ?? 0))
    .slice(Math.ceil(peers / 2));
}

/** The configurations that leaders sent, in the order of the log. */
function* changes(exchanges: readonly HeardCall[], { node, nameOf }: Cast): Iterable<StepGroup> {
  const earlierChanges = new Set<string>();
  const named = (nodes: readonly NodeId[]): string[] =>
    nodes.flatMap((one) => (one === node ? 'n1' : (nameOf(one) ?? []))).toSorted();
  for (const { call, atNs } of exchanges.filter(isAppending))
    for (const [at, { term, configuration }] of call.entries.entries()) {
      const place = `${call.prevLogIndex + 1 + at} ${term}`;
      if (configuration === undefined || earlierChanges.has(place)) continue;
      earlierChanges.add(place);
      const learners = named(configuration.learners);
      const isJoint = (configuration.joint ?? null) !== null;
      const extras = { ...(learners.length > 0 && { learners }), ...(isJoint && { half: true as const }) };
      yield { atNs, steps: [{ do: 'members', voters: named(configuration.voters), ...extras }] };
    }
}

/** The node called an entry committed that only a minority had acknowledged: then nobody else hears of it. */
function* unfoundedCommits(
  exchanges: readonly HeardCall[],
  { node, peers, nameOf }: Cast,
): Iterable<StepGroup> {
  const appends = exchanges.filter(isAppending);
  /** One in each term tells enough. */
  const termsWithStep = new Set<number>();
  let committed = 0;
  for (const { from, call, atNs } of appends) {
    if (call.leaderCommit <= committed) continue;
    committed = call.leaderCommit;
    if (from !== node || termsWithStep.has(call.term)) continue;
    const holders = appends.filter(
      (one) =>
        one.from === node &&
        one.call.term === call.term &&
        lastIndexIn(one.call) >= committed &&
        (one.reply?.atNs ?? Infinity) <= atNs &&
        one.reply?.answer.success === true,
    );
    const to = [...new Set(holders.flatMap((one) => nameOf(one.to) ?? []))].toSorted();
    if ((to.length + 1) * 2 > peers.length + 1) continue;
    termsWithStep.add(call.term);
    const beats = peers.filter((peer) => !to.includes(peer));
    yield { atNs, steps: [{ do: 'connect', to, beats }, ...twoWrites] };
  }
}

/** Candidates that asked for the node's vote, and leaders with their entries. */
function* callsOfPeers(exchanges: readonly HeardCall[], cast: Cast): Iterable<StepGroup> {
  const { node, nameOf } = cast;
  const holders = new Holders(exchanges, cast);
  let term = 0;
  let askedTerm = 0;
  let leading: Append | undefined;
  /** How much of its log the leader has sent to anybody, and to the node. */
  let sent = 0;
  let heard = 0;
  for (const exchange of exchanges) {
    const { from, to, call, atNs } = exchange;
    const peer = nameOf(from);
    if (from === node && isVoteRequest(call)) {
      term = Math.max(term, call.term);
      leading = undefined;
    }
    if (peer === undefined) continue;
    const isHeard = to === node && exchange.isHeard;
    if (isHeard && isVoteRequest(call)) {
      const isNew = call.term > Math.max(askedTerm, term);
      const which = isNew ? {} : { term: call.term === askedTerm ? ('same' as const) : ('old' as const) };
      yield { atNs, steps: [{ do: 'ask', peer, ...which }] };
      askedTerm = Math.max(askedTerm, call.term);
      term = Math.max(term, call.term);
    }
    if (isHeard && call.type === 'InstallSnapshot' && call.done)
      yield { atNs, steps: [{ do: call.lastIncludedIndex <= heard ? 'install' : 'behind' }] };
    if (!isAppending(exchange)) continue;
    if (call.term < term) {
      if (isHeard) yield { atNs, steps: [{ do: 'late' }] };
      continue;
    }
    term = call.term;
    // The node may be cut off, and hear nothing of a new leader.
    if (leading?.from !== from || leading.call.term !== term) {
      leading = exchange;
      sent = heard = exchange.call.prevLogIndex;
      yield { atNs, steps: [{ do: 'lead', peer }] };
    }
    const { prevLogIndex, entries } = exchange.call;
    const end = lastIndexIn(exchange.call);
    if (isHeard && entries.length > 0 && end <= heard) {
      const back = Math.min(repeatedMax, heard - prevLogIndex);
      // A long one is cut at its beginning: the entries behind its end are those that may get lost.
      const count = Math.min(entries.length, Math.max(1, back - (heard - end)));
      yield { atNs, steps: [{ do: 'repeat', back, count }] };
    }
    if (isHeard) heard = Math.max(heard, end);
    const fresh = entries.filter((entry, at) => entry.term === term && prevLogIndex + 1 + at > sent);
    sent = Math.max(sent, end);
    if (fresh.length === 0) continue;
    const writes = Math.min(writesMax, fresh.length);
    yield { atNs, steps: [{ do: 'append', writes, peers: holders.of(exchange) }] };
  }
}

/** How many of the others got the entries of a leader in the end. */
class Holders {
  readonly #peers: number;
  /** By leader and term, how far each of the others has its log. */
  readonly #upTo = new Map<string, Map<NodeId, number>>();
  readonly #committed = new Map<string, number>();

  constructor(exchanges: readonly HeardCall[], { node, peers }: Cast) {
    this.#peers = peers.length;
    for (const { from, to, call, reply } of exchanges.filter(isAppending)) {
      const name = `${from} ${call.term}`;
      this.#committed.set(name, Math.max(this.#committed.get(name) ?? 0, call.leaderCommit));
      if (to === node || reply?.answer.success !== true) continue;
      const ofLeader = this.#upTo.get(name) ?? new Map<NodeId, number>();
      this.#upTo.set(name, ofLeader.set(to, Math.max(ofLeader.get(to) ?? 0, lastIndexIn(call))));
    }
  }

  of({ from, call }: Append): Receivers {
    const name = `${from} ${call.term}`;
    const end = lastIndexIn(call);
    const having = [...(this.#upTo.get(name)?.values() ?? [])].filter((upTo) => upTo >= end).length;
    if (having >= this.#peers - 1) return 'all';
    // With the leader a majority has it, whatever the node says.
    if ((having + 1) * 2 > this.#peers + 1) return 'most';
    return having > 0 || end <= (this.#committed.get(name) ?? 0) ? 'one' : 'none';
  }
}
