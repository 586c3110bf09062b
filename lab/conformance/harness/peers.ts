/**
 * The fake peers of the node. They send RPCs to the node on behalf of a test case, and respond to the node's
 * RPCs as correct followers.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { UnsupportedDesign } from '../../cluster/unsupported-design.ts';
import type { PeerSimulator } from '../../adapters/peers/peer-simulator.ts';
import { isUnmapped, Undecodable } from '../../adapters/protocols/peer-protocol.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { usage } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { isPreVote } from './calls.ts';
import type { Commands } from './commands.ts';
import { allDelivered, allLost } from './delivery.ts';
import { FakeFollower } from './fake-follower.ts';
import { FakeLog } from './fake-log.ts';
import type { HarnessEvidence } from './evidence.ts';
import type { HarnessJudge } from './judge.ts';
import type { ReplayedWrites } from './replayed-writes.ts';
import { RetainedCalls, tooMuchTraffic } from './retained-calls.ts';
import { realNode, type HarnessSettings } from './settings.ts';
import type { HarnessTime, HarnessWaitOptions } from './time.ts';

export type CallPredicate = (call: Call, to: NodeId) => boolean;

/** The parts of a `Harness` that its components need. */
export interface HarnessContext {
  readonly cluster: Cluster;
  readonly settings: HarnessSettings;
  readonly commands: Commands;
  readonly time: HarnessTime;
  readonly judge: HarnessJudge;
  readonly evidence: HarnessEvidence;
  readonly replayed: ReplayedWrites;
}

/**
 * The term of the first fake leader or candidate. It is high enough to exceed the node's term even if the
 * node has been starting elections ever since it booted.
 */
const firstTerm = 20;
/** Leaves room for elections that the node has started, and that the peers have not seen yet. */
const termStep = 10;
/** The default RPC timeout. It allows for an overloaded machine. */
const responseTimeoutMs = 3_000;

export class FakePeers {
  /** The initial voters, without the node. */
  readonly voters: readonly NodeId[];
  /** Decides what happens to each RPC that the node sends. */
  deliveryFilter = allDelivered;
  /**
   * Every RPC that the node has sent, including dropped ones. To examine only the RPCs after some point, save
   * the array's length at that point and pass it as `since`.
   */
  readonly received: { readonly to: NodeId; readonly call: Call; readonly atMs: number }[] = [];
  readonly #harness: HarnessContext;
  readonly #followers: ReadonlyMap<NodeId, FakeFollower>;
  readonly #heldResponses: (() => void)[] = [];
  readonly #retained = new RetainedCalls();
  #connections: PeerSimulator | undefined;
  #term = firstTerm - termStep;

  constructor(harness: HarnessContext) {
    const { cluster, settings, commands } = harness;
    this.#harness = harness;
    this.voters = cluster.nodes.slice(0, settings.voters).filter((voter) => voter !== realNode);
    this.#followers = new Map(
      cluster.nodes.map((name) => [name, new FakeFollower(new FakeLog(commands.first))]),
    );
  }

  /** Starts accepting the node's RPCs. */
  async listen(): Promise<void> {
    const { cluster, judge } = this.#harness;
    if (cluster.playPeers === undefined) throw usage('this kind of cluster does not support fake peers');
    this.#connections = await cluster.playPeers(realNode, {
      onCall: (to, call, response, lose) => {
        const retained = this.#retained.add(call);
        if (retained !== undefined) this.#onCall(to, retained, response, lose);
        else if (judge.violation === undefined) judge.unmapped ??= new UnsupportedDesign(tooMuchTraffic);
      },
      onBadLine: (to, problem, error) => {
        // Bytes that the lab cannot decode may be correct in a format that the lab does not know.
        if (judge.violation !== undefined) return;
        judge.unmapped ??= isUnmapped(error) ? error : new Undecodable(to, problem);
      },
    });
  }

  get assemblesChunks(): boolean {
    return this.#connections?.assemblesChunks === true;
  }

  get dropsForwardedRequests(): boolean {
    return this.#connections?.dropsForwardedRequests === true;
  }

  /** The most up-to-date log among the peers. It contains every entry that the node has committed. */
  get latestLog(): FakeLog {
    const logs = [...this.#followers.values()].map(({ log }) => log);
    return logs.reduce((latest, log) => (isUpToDate(latest.last, log.last) ? latest : log));
  }

  /** Returns the state of a fake peer, which a test case may inspect or change. */
  follower(peer: NodeId): FakeFollower {
    const found = this.#followers.get(peer);
    if (found === undefined) throw new Error(`${peer} is not a fake peer`);
    return found;
  }

  /** Returns whether the log of a peer reaches `index`. */
  has(peer: NodeId, index: number): boolean {
    return this.follower(peer).log.last.index >= index;
  }

  /** Returns a term that is higher than any seen so far. */
  newTerm(): number {
    this.#term += termStep;
    return this.#term;
  }

  /** Sets the state of all peers as if they had elected `peer` and replicated its log. */
  elect(peer: NodeId, term: number, log: FakeLog): void {
    for (const follower of this.#followers.values()) {
      follower.enter(term, peer);
      follower.log = log.copy();
    }
    this.#observeTerm(term);
  }

  /** Sends the node an RPC from a peer. Resolves with the response, or with undefined on a timeout. */
  async call(
    from: NodeId,
    call: Call,
    withinMs = responseTimeoutMs,
    isHeartbeat = false,
  ): Promise<RpcResponse | undefined> {
    const { time, judge, evidence } = this.#harness;
    if (time.isOver) return undefined;
    // etcd/raft and TinyKV treat a message of term 0 as one from their own node.
    if (call.term < 1 && !isPreVote(call)) throw new Error(`no correct peer sends ${call.type} in term 0`);
    this.#observeTerm(call.term);
    const recordResponse = judge.peerCalls(from, call);
    const countResponse = evidence.peerCalls(isHeartbeat);
    const responding = this.#connections?.call(from, call, isHeartbeat).then((response) => {
      if (response === undefined || time.isOver) return undefined;
      this.#observeTerm(response.term);
      countResponse();
      recordResponse(response);
      return response;
    });
    return time.within(responding ?? Promise.resolve(undefined), withinMs);
  }

  /** Returns the node's RPCs, starting at index `since` of `received`. */
  rpcsSince(since: number): Call[] {
    return this.received.slice(since).map(({ call }) => call);
  }

  /**
   * Returns the rule that a node without a leader violates by its silence since this index of `received`. A node that
   * sends anything may be asking for pre-votes, or take itself for the leader.
   */
  ruleOfSilence(since: number): RaftRuleName | undefined {
    return this.received.length === since ? 'voters-campaign' : undefined;
  }

  /**
   * Waits until the node sends a matching RPC. Throws `Inconclusive` on a timeout.
   * @param precondition describes the expected RPC in that error
   */
  waitForRpc(
    precondition: string,
    matches: CallPredicate,
    { since = this.received.length, ...options }: HarnessWaitOptions & { readonly since?: number } = {},
  ): Promise<Call> {
    const poll = (): Call | undefined =>
      this.received.slice(since).find(({ to, call }) => matches(call, to))?.call;
    return this.#harness.time.until(precondition, poll, options);
  }

  /**
   * Drops all of the node's RPCs while `during` runs, so that the node cannot be elected or commit anything.
   */
  async whileIsolated<T>(during: () => Promise<T>): Promise<T> {
    const filter = this.deliveryFilter;
    this.deliveryFilter = allLost;
    try {
      return await during();
    } finally {
      this.deliveryFilter = filter;
    }
  }

  /** Sends the node the responses that the delivery filter has delayed (`held`). */
  release(): void {
    for (const send of this.#heldResponses.splice(0)) send();
  }

  hangUp(peer: NodeId): void {
    this.#harness.judge.event(`the connections between ${peer} and n1 are closed`);
    this.#connections?.hangUp(peer);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#connections?.[Symbol.asyncDispose]();
  }

  #onCall(to: NodeId, call: Call, reply: (response: RpcResponse) => void, lose?: () => void): void {
    const { time, judge, evidence } = this.#harness;
    if (time.isOver) return;
    evidence.nodeCalls();
    this.#observeTerm(call.term);
    const delivery = this.deliveryFilter(to, call);
    const recordResponse = judge.nodeCalls(to, call, delivery === 'lost');
    if (delivery === 'lost') lose?.();
    else {
      const follower = this.follower(to);
      if (delivery === 'refused') follower.enter(call.term, to);
      const response =
        delivery === 'discarded'
          ? { term: Math.max(follower.term, call.term), nextOffset: 0 }
          : follower.respond(realNode, call);
      const send = (): void => {
        if (time.isOver) return;
        recordResponse(response, delivery === 'held');
        evidence.peerResponds();
        reply(response);
      };
      if (delivery === 'held') this.#heldResponses.push(send);
      else send();
    }
    this.received.push({ to, call, atMs: time.nowMs });
  }

  #observeTerm(term: number): void {
    this.#term = Math.max(this.#term, term);
  }
}
