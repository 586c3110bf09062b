/** Keeps what the node was last asked to do, and what it has done since. That is the proof of its inaction, or its exit. */
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { carriesEntries, isHeartbeat, isVoteRequest, showsLeader } from './calls.ts';
import { Inaction, isChange, type CaseEvent, type CitedEvents, type ClientRequest } from './citations.ts';
import type { Origins } from './origins.ts';
import { eventIn, isInput, type Line } from './transcript-line.ts';

/** A node that exits may have received further messages since the fatal one, for about this long. */
const exitLagMs = 50;
const fatalInputsMax = 3;

/** One instance cannot show that something keeps happening, so this also has the one before, if that was the same. */
interface Repeated {
  readonly last: Line;
  readonly previous: Line | undefined;
}

function repeated(before: Repeated | undefined, last: Line): Repeated {
  return { last, previous: before?.last.entry.says === last.entry.says ? before.last : undefined };
}

/** The last request that the node has to act on, and the events since. */
interface Demand {
  readonly request?: Repeated;
  isServed?: boolean;
  /** The last heartbeat of a leader, unless the node has led since. */
  heartbeat?: Call | undefined;
  /** The node's last request of all, its last one to each peer, and its first one with entries. */
  sent?: Call;
  readonly sentTo: Map<string, Call>;
  entries?: Call;
  /** The last refusal of the node's requests, of all and from each peer. */
  refusal?: Repeated;
  readonly refusalFrom: Map<string, Repeated>;
}

interface UnservedClient {
  readonly request: ClientRequest;
  /** `Origins.ofTerm` at the time of the request. */
  readonly term: CaseEvent | undefined;
  hasResponse?: true;
}

export class Activity {
  readonly #origins: Origins;
  #demand: Demand = { sentTo: new Map(), refusalFrom: new Map() };
  #client: UnservedClient | undefined;
  /** Once the node has obeyed a TimeoutNow, that has only sped up the test case. */
  #timeoutNow: Call | undefined;
  #snapshotChunk: Call | undefined;
  /** The last inputs that differ in their text. */
  #inputs: readonly Line[] = [];

  constructor(origins: Origins) {
    this.#origins = origins;
  }

  get inaction(): Inaction {
    return new Inaction([...this.#asked, ...this.#doneInstead, ...this.#waitingClient]);
  }

  get exit(): Inaction {
    const lastMs = this.#inputs.at(-1)?.entry.atMs ?? 0;
    return new Inaction(this.#inputs.filter(({ entry }) => entry.atMs >= lastMs - exitLagMs).map(eventIn));
  }

  add(line: Line): void {
    const { entry, call, response, operation } = line;
    if (isInput(line))
      this.#inputs = [...this.#inputs.filter((input) => input.entry.says !== entry.says), line].slice(
        -fatalInputsMax,
      );
    if (operation !== undefined) this.#addClientLine(line, operation);
    else if (call === undefined) return;
    else if (response !== undefined) this.#addResponse(line, response);
    else if (isInput(line)) this.#addPeerCall(line, call);
    else this.#addNodeCall(entry.to, call);
  }

  get #asked(): CitedEvents {
    const { request, isServed, heartbeat } = this.#demand;
    const asked = [request && eventIn(request.last), this.#timeoutNow];
    if (request === undefined || isServed === true) return [...asked, heartbeat];
    // A node may be right to refuse a peer, depending on its log.
    const log = request.last.call === undefined ? [] : this.#origins.ofLog;
    return [...asked, request.previous && eventIn(request.previous), ...log];
  }

  get #doneInstead(): CitedEvents {
    const { request, isServed, sent, sentTo, entries, refusal } = this.#demand;
    const operation = request?.last.operation;
    const isStalledChange = operation !== undefined && isChange(operation) && isServed !== true;
    return [
      refusal?.previous?.response,
      refusal?.last.response,
      refusal === undefined ? sent : sentTo.get(refusal.last.entry.from),
      isStalledChange ? entries : this.#origins.lostData,
      this.#snapshotChunk,
    ];
  }

  /** The client that the node has not served, and the news of a later term since its request. */
  get #waitingClient(): CitedEvents {
    const { ofTerm } = this.#origins;
    return this.#client === undefined
      ? []
      : [this.#client.request, ofTerm === this.#client.term ? undefined : ofTerm];
  }

  #ask(request: Line): void {
    this.#demand = {
      request: repeated(this.#demand.request, request),
      sentTo: new Map(),
      refusalFrom: new Map(),
    };
    if (this.#client?.hasResponse === true) this.#client = undefined;
  }

  #addClientLine(line: Line, operation: ClientRequest): void {
    const isPoll = 'method' in operation && !isChange(operation);
    if (isPoll) return;
    if (isInput(line)) {
      this.#ask(line);
      this.#client = { request: operation, term: this.#origins.ofTerm };
      return;
    }
    if (line.request === this.#demand.request?.last) this.#demand.isServed = line.isServed === true;
    if (this.#client?.request !== operation) return;
    if (line.isServed === true) this.#client = undefined;
    else this.#client.hasResponse = true;
  }

  #addPeerCall(line: Line, call: Call): void {
    if (call.type === 'TimeoutNow') this.#timeoutNow = call;
    else if (isHeartbeat(call)) this.#demand.heartbeat = call;
    else this.#ask(line);
  }

  #addNodeCall(to: string, call: Call): void {
    const demand = this.#demand;
    demand.sent = call;
    demand.sentTo.set(to, call);
    if (carriesEntries(call)) demand.entries ??= call;
    if (showsLeader(call)) demand.heartbeat = undefined;
    if (isVoteRequest(call)) this.#timeoutNow = undefined;
    if (call.type === 'InstallSnapshot') this.#snapshotChunk = call;
  }

  #addResponse(line: Line, { success, voteGranted, nextOffset }: RpcResponse): void {
    const demand = this.#demand;
    const isRefusal = (success ?? voteGranted) === false || nextOffset === 0;
    if (line.request === demand.request?.last) demand.isServed = !isRefusal;
    if (!isInput(line) || !isRefusal) return;
    demand.refusal = repeated(demand.refusalFrom.get(line.entry.from), line);
    demand.refusalFrom.set(line.entry.from, demand.refusal);
  }
}
