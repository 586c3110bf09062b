/** Converts the captured messages of a cluster run into scenario steps, from the viewpoint of one node. */
import type { RpcExchange } from '../../check/invariants/messages/message-index.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse, AppendEntries } from '../../formats/history/rpc.ts';
import { lastIndexIn, isPreVote, isVoteRequest } from '../harness/calls.ts';
import type { Receivers, ReproducerStep } from '../steps/steps.ts';

export type CapturedExchange = Pick<
  RpcExchange,
  'from' | 'to' | 'request' | 'timeNs' | 'isLost' | 'responses'
>;
type Exchanges = readonly CapturedExchange[];
type Append = CapturedExchange & { readonly request: AppendEntries };

/** A group of steps that must stay together. `atNs` is the time of the corresponding event in the run. */
export interface StepGroup {
  readonly atNs: number;
  readonly steps: readonly ReproducerStep[];
}

/** Maps the node names of a cluster run to the names in the single-node harness. `node` becomes n1. */
export interface NodeMapping {
  readonly node: NodeId;
  /** The other initial voters, by their names in the harness: n2, n3, … */
  readonly peers: readonly string[];
  readonly nameOf: (peer: NodeId) => string | undefined;
}

const writesMax = 4;
const repeatedMax = 5;
export const twoWrites: readonly ReproducerStep[] = [
  { do: 'write', key: 'y' },
  { do: 'write', key: 'x' },
];

export function* stepsOfMessages(exchanges: Exchanges, mapping: NodeMapping): Iterable<StepGroup> {
  yield* elections(exchanges, mapping);
  yield* configurationChanges(exchanges, mapping);
  yield* minorityCommits(exchanges, mapping);
  yield* peerRequests(exchanges, mapping);
}

const isAppend = (exchange: CapturedExchange): exchange is Append =>
  exchange.request.type === 'AppendEntries';

/**
 * Returns the first response that reached the sender of the request, or undefined if no response had arrived
 * by `untilNs`.
 */
function responseOf(exchange: CapturedExchange, untilNs = Infinity): RpcResponse | undefined {
  return respondedNs(exchange) <= untilNs ? firstDelivered(exchange)?.response : undefined;
}

const firstDelivered = ({ responses }: CapturedExchange) => responses.find(({ isLost }) => isLost !== true);
const respondedNs = (exchange: CapturedExchange): number => firstDelivered(exchange)?.timeNs ?? Infinity;
const isGranted = (exchange: CapturedExchange): boolean => responseOf(exchange)?.voteGranted === true;

/**
 * Yields an `elect` step for each election that the node started. The step lists the votes that the node
 * received before becoming leader.
 */
function* elections(exchanges: Exchanges, { node, peers, nameOf }: NodeMapping): Iterable<StepGroup> {
  const byTerm = Map.groupBy(
    exchanges.filter(({ from }) => from === node),
    ({ request }) => request.term,
  );
  const starts = [...byTerm].flatMap(([term, ofTerm]) => {
    const voteRequests = ofTerm.filter(({ request }) => isVoteRequest(request));
    const [first] = voteRequests;
    return first === undefined ? [] : [{ term, ofTerm, voteRequests, first }];
  });
  const receiversOf = (some: Exchanges): string[] =>
    [...new Set(some.flatMap(({ to }) => nameOf(to) ?? []))].toSorted();
  for (const [at, { term, ofTerm, voteRequests, first }] of starts.entries()) {
    const leaderSinceNs = ofTerm.find(isAppend)?.timeNs ?? Infinity;
    const peersResponding = (matches: (response: RpcResponse | undefined) => boolean): string[] =>
      receiversOf(voteRequests.filter((exchange) => matches(responseOf(exchange, leaderSinceNs))));
    const by = peersResponding((response) => response?.voteGranted === true);
    const against = peersResponding((response) => response?.voteGranted === false && response.term === term);
    // Find the votes that arrived after the node had started its next election. A faulty node may count them
    // towards that next election.
    const nextNs = starts[at + 1]?.first.timeNs ?? Infinity;
    const lateVotes = voteRequests.filter(
      (exchange) => isGranted(exchange) && respondedNs(exchange) > nextNs,
    );
    const preVotes = (byTerm.get(term - 1) ?? []).filter(({ request }) => isPreVote(request));
    const late = receiversOf([...beyondMajority(preVotes, peers.length), ...lateVotes]);
    const isElected = leaderSinceNs < Infinity;
    const step: ReproducerStep = {
      do: 'elect',
      by,
      ...(against.length > 0 && { against }),
      // Leave out the late votes if the node had a majority without them and won.
      ...(late.length > 0 && !(isElected && by.length * 2 >= peers.length) && { late }),
    };
    yield { atNs: first.timeNs, steps: [step] };
  }
}

/**
 * Returns the surplus pre-votes: those that were granted after the node already had a majority of pre-votes.
 * They reach the node during the real election.
 */
function beyondMajority(preVotes: Exchanges, peers: number): Exchanges {
  return preVotes
    .filter(isGranted)
    .toSorted((a, b) => respondedNs(a) - respondedNs(b))
    .slice(Math.ceil(peers / 2));
}

/** Yields a `members` step for each configuration entry, at the time when a leader first sent the entry. */
function* configurationChanges(exchanges: Exchanges, { node, nameOf }: NodeMapping): Iterable<StepGroup> {
  const seenEntries = new Set<string>();
  const mapped = (members: readonly NodeId[]): string[] =>
    members.flatMap((member) => (member === node ? 'n1' : (nameOf(member) ?? []))).toSorted();
  for (const { request, timeNs } of exchanges.filter(isAppend))
    for (const [at, { term, configuration }] of request.entries.entries()) {
      const entryId = `${request.prevLogIndex + 1 + at} ${term}`;
      if (configuration === undefined || seenEntries.has(entryId)) continue;
      seenEntries.add(entryId);
      const learners = mapped(configuration.learners);
      const isJoint = (configuration.joint ?? null) !== null;
      const extras = { ...(learners.length > 0 && { learners }), ...(isJoint && { half: true as const }) };
      yield { atNs: timeNs, steps: [{ do: 'members', voters: mapped(configuration.voters), ...extras }] };
    }
}

/**
 * Looks for terms in which the node, as leader, committed an entry although only a minority had acknowledged
 * it. For each such term, yields steps that recreate the situation: clients write to the node, and the new
 * entries reach only that minority.
 */
function* minorityCommits(exchanges: Exchanges, { node, peers, nameOf }: NodeMapping): Iterable<StepGroup> {
  const appends = exchanges.filter(isAppend);
  // One example per term is enough.
  const termsWithStep = new Set<number>();
  let committed = 0;
  for (const { from, request, timeNs } of appends) {
    if (request.leaderCommit <= committed) continue;
    committed = request.leaderCommit;
    if (from !== node || termsWithStep.has(request.term)) continue;
    const acknowledged = appends.filter(
      (append) =>
        append.from === node &&
        append.request.term === request.term &&
        lastIndexIn(append.request) >= committed &&
        responseOf(append, timeNs)?.success === true,
    );
    const to = [...new Set(acknowledged.flatMap((append) => nameOf(append.to) ?? []))].toSorted();
    if ((to.length + 1) * 2 > peers.length + 1) continue;
    termsWithStep.add(request.term);
    const beats = peers.filter((peer) => !to.includes(peer));
    yield { atNs: timeNs, steps: [{ do: 'connect', to, beats }, ...twoWrites] };
  }
}

/** Converts the requests that other nodes sent into steps: vote requests, AppendEntries and snapshots. */
function* peerRequests(exchanges: Exchanges, mapping: NodeMapping): Iterable<StepGroup> {
  const { node, nameOf } = mapping;
  const replication = new Replication(exchanges, mapping);
  let term = 0;
  let voteRequestTerm = 0;
  let leaderAppend: Append | undefined;
  // `sent` is the highest log index that the current leader has sent to any node. `received` is the highest
  // log index that has reached this node.
  let sent = 0;
  let received = 0;
  for (const exchange of exchanges) {
    const { from, to, request, timeNs: atNs } = exchange;
    const peer = nameOf(from);
    if (from === node && isVoteRequest(request)) {
      term = Math.max(term, request.term);
      leaderAppend = undefined;
    }
    if (peer === undefined) continue;
    const reachesNode = to === node && exchange.isLost !== true;
    if (reachesNode && isVoteRequest(request)) {
      const isNew = request.term > Math.max(voteRequestTerm, term);
      const termField = isNew
        ? {}
        : { term: request.term === voteRequestTerm ? ('same' as const) : ('old' as const) };
      yield { atNs, steps: [{ do: 'ask', peer, ...termField }] };
      voteRequestTerm = Math.max(voteRequestTerm, request.term);
      term = Math.max(term, request.term);
    }
    if (reachesNode && request.type === 'InstallSnapshot' && request.done)
      yield { atNs, steps: [{ do: request.lastIncludedIndex <= received ? 'install' : 'behind' }] };
    if (!isAppend(exchange)) continue;
    if (request.term < term) {
      if (reachesNode) yield { atNs, steps: [{ do: 'late' }] };
      continue;
    }
    term = request.term;
    const { prevLogIndex, entries } = exchange.request;
    // Emit a `lead` step for each new leader, even if a partition keeps the leader's messages from the node.
    if (leaderAppend?.from !== from || leaderAppend.request.term !== term) {
      leaderAppend = exchange;
      sent = received = prevLogIndex;
      yield { atNs, steps: [{ do: 'lead', peer }] };
    }
    const end = lastIndexIn(exchange.request);
    if (reachesNode && entries.length > 0 && end <= received) {
      const back = Math.min(repeatedMax, received - prevLogIndex);
      // A `repeat` step can resend only a few entries. If the duplicate AppendEntries has more, keep only its
      // last entries. The step must end as far before the end of the node's log as the duplicate did, because
      // a faulty node truncates its log at that point.
      const count = Math.min(entries.length, Math.max(1, back - (received - end)));
      yield { atNs, steps: [{ do: 'repeat', back, count }] };
    }
    if (reachesNode) received = Math.max(received, end);
    const fresh = entries.filter((entry, at) => entry.term === term && prevLogIndex + 1 + at > sent);
    sent = Math.max(sent, end);
    if (fresh.length === 0) continue;
    const writes = Math.min(writesMax, fresh.length);
    yield { atNs, steps: [{ do: 'append', writes, peers: replication.receiversOf(exchange) }] };
  }
}

/**
 * Computes how many followers eventually stored the entries of an AppendEntries. The node under test is not
 * counted.
 */
class Replication {
  readonly #peers: number;
  /**
   * The highest log index that each follower acknowledged, keyed by leader and term. The node under test is
   * left out.
   */
  readonly #matchIndexes = new Map<string, Map<NodeId, number>>();
  readonly #commitIndexes = new Map<string, number>();

  constructor(exchanges: Exchanges, { node, peers }: NodeMapping) {
    this.#peers = peers.length;
    for (const append of exchanges.filter(isAppend)) {
      const { from, to, request } = append;
      const key = `${from} ${request.term}`;
      this.#commitIndexes.set(key, Math.max(this.#commitIndexes.get(key) ?? 0, request.leaderCommit));
      if (to === node || responseOf(append)?.success !== true) continue;
      const matched = this.#matchIndexes.get(key) ?? new Map<NodeId, number>();
      this.#matchIndexes.set(key, matched.set(to, Math.max(matched.get(to) ?? 0, lastIndexIn(request))));
    }
  }

  receiversOf({ from, request }: Append): Receivers {
    const key = `${from} ${request.term}`;
    const end = lastIndexIn(request);
    const followers = [...(this.#matchIndexes.get(key)?.values() ?? [])].filter(
      (index) => index >= end,
    ).length;
    if (followers >= this.#peers - 1) return 'all';
    // Do these followers and the leader form a majority, even without the node under test?
    if ((followers + 1) * 2 > this.#peers + 1) return 'most';
    return followers > 0 || end <= (this.#commitIndexes.get(key) ?? 0) ? 'one' : 'none';
  }
}
