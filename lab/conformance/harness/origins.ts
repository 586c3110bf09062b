/**
 * Keeps, for each part of the node's state, the events that it came from. Every message of the node is recorded with
 * the origins of its content, so an assertion that cites the message has cited them too.
 */
import type { SentEntry } from '../../check/invariants/messages/entries.ts';
import type { NodeState } from '../../check/invariants/messages/node-state.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { carriesEntries, isAppend, isCampaign, isPreVote, isVoteRequest, showsLeader } from './calls.ts';
import { isChange, type CaseEvent, type CitedEvents, type ClientRequest } from './citations.ts';
import { writeIn, type Commands } from './commands.ts';
import { heartbeatMs } from './settings.ts';

/** A leader whose last request is more recent than this is alive. */
const leaderAliveMs = 2 * heartbeatMs;

interface RegisterWrites {
  /** The node's last acknowledgement of a leader's entry that writes the register. */
  replicated?: RpcResponse;
  /** The last two requests of clients, and the first attempt of the last one. */
  requested: CitedEvents;
}

export class Origins {
  readonly #node: NodeState;
  readonly #commands: Commands;
  readonly #clock: { readonly nowMs: number };
  /** The first message, in either direction, with the highest term. */
  #highestTerm: { readonly term: number; readonly message?: CaseEvent } = { term: 0 };
  #fromLeader: { readonly call: Call; readonly atMs: number } | undefined;
  /** The node's last vote for a peer, and its last vote for anyone, itself included. */
  #grantedVote: RpcResponse | undefined;
  #vote: CaseEvent | undefined;
  #acceptedEntries: RpcResponse | undefined;
  #acknowledgedWrite: CaseEvent | undefined;
  /** The node's first request as the successor of a fake leader. */
  #takeover: Call | undefined;
  /** The node's last request, if it was lost, and the last entries or snapshot that it has sent in vain. */
  #lostRequest: Call | undefined;
  #lostData: Call | undefined;
  readonly #registers = new Map<string, RegisterWrites>();
  /** The first attempt of each write, by its idempotency key. */
  readonly #firstAttempts = new Map<string, ClientRequest>();
  /** The open requests that need an entry, each with the one that the node has created for it. */
  readonly #entries = new Map<ClientRequest, SentEntry | undefined>();

  constructor(node: NodeState, commands: Commands, clock: { readonly nowMs: number }) {
    this.#node = node;
    this.#commands = commands;
    this.#clock = clock;
  }

  /** The last entries that the node has accepted, and the furthest that it must have. */
  get ofLog(): CitedEvents {
    return [this.#acceptedEntries, this.#node.snapshot.lastEntry?.shownBy];
  }

  get ofTerm(): CaseEvent | undefined {
    return this.#highestTerm.message;
  }

  get lostData(): Call | undefined {
    return this.#lostData;
  }

  /** For a request of the node or, with `response`, for its response to `call`. */
  ofRpc(call: Call, response?: RpcResponse): CitedEvents {
    const isOutdated =
      !isPreVote(call) && Math.min(call.term, response?.term ?? Infinity) < this.#highestTerm.term;
    // A leader has raised the term itself, unless it has skipped its election.
    const isUnelected =
      response === undefined && showsLeader(call) && this.#node.firstRequestIn(call.term) === undefined;
    const ofTerm = isOutdated || isUnelected ? this.ofTerm : undefined;
    if (isCampaign(call)) return [ofTerm, ...this.#ofVote(response)];
    // A leader may hand over only to a peer that has its whole log.
    if (response === undefined)
      return [ofTerm, call.type === 'TimeoutNow' ? this.#lostData : this.#acceptedEntries];
    return [ofTerm, ...(call.type === 'ReadIndex' ? [this.#acknowledgedWrite, ...this.#ofRead] : this.ofLog)];
  }

  /** For the node's response to a client or to the operator. */
  ofResponse(request: ClientRequest): CitedEvents {
    if ('f' in request && request.f !== 'write') {
      const { replicated, requested } = this.#writesTo(request.key);
      return [replicated, ...requested, ...this.#ofRead];
    }
    if (!isChange(request)) return this.ofLog;
    const entry = this.#entries.get(request);
    return entry === undefined ? [] : this.#node.replicationOf(entry.term, entry.index);
  }

  peerCalls(call: Call): void {
    this.#seeTerm(call, call);
    if (!showsLeader(call)) return;
    this.#fromLeader = { call, atMs: this.#clock.nowMs };
    this.#takeover = undefined;
  }

  nodeResponds(call: Call, response: RpcResponse): void {
    this.#seeTerm(call, response);
    if (isVoteRequest(call) && response.voteGranted === true) this.#vote = this.#grantedVote = response;
    if (!isAppend(call) || !carriesEntries(call) || response.success !== true) return;
    this.#acceptedEntries = response;
    for (const entry of call.entries) {
      const write = writeIn(entry, this.#commands);
      if (write !== undefined) this.#writesTo(write.key).replicated = response;
    }
  }

  /** @param created the entries of the request that no node has sent before */
  nodeCalls(call: Call, isLost: boolean, created: readonly SentEntry[]): void {
    this.#seeTerm(call, call);
    if (isVoteRequest(call)) this.#vote = call;
    if (showsLeader(call) && this.#fromLeader !== undefined) this.#takeover ??= call;
    this.#lostRequest = isLost ? call : undefined;
    if (isLost && (carriesEntries(call) || call.type === 'InstallSnapshot')) this.#lostData = call;
    for (const [request, known] of created.length > 0 ? this.#entries : [])
      this.#entries.set(request, entryWithValue(request, created) ?? known ?? created[0]);
  }

  peerResponds(call: Call, response: RpcResponse): void {
    this.#seeTerm(call, response);
  }

  /** @param id the request's idempotency key */
  clientCalls(request: ClientRequest, id: string | undefined): void {
    if (!isChange(request)) return;
    this.#entries.set(request, undefined);
    if (!('f' in request)) return;
    if (id !== undefined && !this.#firstAttempts.has(id)) this.#firstAttempts.set(id, request);
    const firstAttempt = id === undefined ? undefined : this.#firstAttempts.get(id);
    const writes = this.#writesTo(request.key);
    writes.requested = [firstAttempt, writes.requested.at(-1), request];
  }

  clientGetsResponse(request: ClientRequest, isServed: boolean): void {
    if (this.#entries.delete(request) && isServed && 'f' in request) this.#acknowledgedWrite = request;
  }

  /** For a vote request of the node or, with `response`, for its response to one. */
  #ofVote(response: RpcResponse | undefined): CitedEvents {
    const leader = this.#fromLeader;
    const hasLeader = leader !== undefined && this.#clock.nowMs - leader.atMs <= leaderAliveMs;
    // A leader acknowledges its own entries to no peer, but to the client.
    const isOwnLog = this.#node.snapshot.lastEntry?.wasLeader === true;
    return [
      ...this.ofLog,
      isOwnLog ? this.#acknowledgedWrite : undefined,
      hasLeader ? leader.call : undefined,
      // A candidate has had to wait since its last vote for a peer. A voter that refuses may hold on to any vote.
      response === undefined ? this.#grantedVote : undefined,
      response?.voteGranted === false ? this.#vote : undefined,
    ];
  }

  /** A read depends on the log, on what a new leader could commit, and on whether its peers confirm it. */
  get #ofRead(): CitedEvents {
    return [this.#acceptedEntries, this.#takeover, this.#takeover && this.#lostData, this.#lostRequest];
  }

  #writesTo(key: string): RegisterWrites {
    const writes = this.#registers.get(key) ?? { requested: [] };
    this.#registers.set(key, writes);
    return writes;
  }

  /** A pre-vote binds nobody to its term. */
  #seeTerm(call: Call, message: Call | RpcResponse): void {
    if (!isPreVote(call) && message.term > this.#highestTerm.term)
      this.#highestTerm = { term: message.term, message };
  }
}

/** Most nodes have the written value as text in their command. */
function entryWithValue(request: ClientRequest, entries: readonly SentEntry[]): SentEntry | undefined {
  if (!('f' in request) || request.f !== 'write') return undefined;
  return entries.find(({ entry }) => JSON.stringify(entry.command ?? null).includes(request.value));
}
