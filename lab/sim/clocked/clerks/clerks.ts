/** The student's clerks. They share one process that never restarts, and their messages wait apart from those between nodes. */
import { type ClerkCall, clerkResultSchema, describeCall, servedKey } from './clerk-call.ts';
import { ClerkHistory } from './clerk-history.ts';
import type { ClerkOperation } from '../../../scenario/actions/clocks.ts';
import type { Settings } from '../../../scenario/scenario.ts';
import { PendingMessages, type ClockedDelivery, type ClockedMessage } from '../pending-messages.ts';
import { ClockedNode } from '../clocked-node.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';
import { SentRequests } from './sent-requests.ts';
import { parseJson } from '../../../support/parse-json.ts';

/** The `maxraftstate` of the course's tests. A correct service may never get below a smaller one. */
export const raftStateBytesMax = 1_000;
/** What gob typically needs for a Raft's state, and for each entry besides its key. */
const overheadBytes = { state: 300, entry: 60 };

export class Clerks {
  readonly host: ClockedNode;
  /** How many the scenario can name. */
  readonly count: number;
  /** False if `maxraftstate` is -1. */
  readonly mayCompact: boolean;
  readonly history: ClerkHistory;
  readonly messages: PendingMessages;
  /** What happens to each clerk's responses, if they are not delivered. */
  readonly interference = new Map<number, ClockedDelivery>();
  /** The terms whose leaders have outlasted any lease. */
  readonly expiredTerms = new Set<number>();
  /** If set, the clerks' calls of all other nodes fail while all clocks run. */
  onlyServer: ClockedNode | undefined;
  readonly #sent = new SentRequests();
  readonly #resent: ClerkCall[] = [];
  /** Long keys fill the log, so that a few writes cause a snapshot. */
  readonly #padding: string;

  constructor(
    host: ClockedNode,
    api: ServiceApi,
    { clerks = 1, compactEvery = Infinity }: Settings,
    isolated: ReadonlySet<ClockedNode>,
  ) {
    this.host = host;
    this.count = clerks;
    this.mayCompact = compactEvery < Infinity;
    this.history = new ClerkHistory(api);
    // As in the course, a call waits for its handler. But the course lets an isolated leader's handler block for ever.
    this.messages = new PendingMessages({
      isCut: () => false,
      timesOut: ({ callee }) => isolated.has(callee),
    });
    this.#padding = ' '.repeat(
      Math.max(0, (raftStateBytesMax - overheadBytes.state) / compactEvery - overheadBytes.entry),
    );
  }

  /** Returns the clerk's call that has not returned. */
  pendingOf(clerk: number): ClerkCall | undefined {
    const call = this.history.latestOf(clerk);
    return call?.result === undefined ? call : undefined;
  }

  /** Whether the node is handling a request of a clerk. */
  awaits(node: ClockedNode): boolean {
    return this.messages.isHandling(node, this.host);
  }

  /** The clerk must have no pending call. */
  begin(clerk: number, operation: ClerkOperation): ClerkCall {
    const call = this.history.begin(clerk, operation);
    const key = operation.key === servedKey ? servedKey : operation.key + this.#padding;
    const body = JSON.stringify({ clerk, ...call.input, key });
    this.host.process.serve({ method: 'POST', path: describeCall(call), body }, (response) => {
      if (response !== undefined) this.history.end(call, clerkResultSchema.parse(parseJson(response.body)));
    });
    return call;
  }

  /** Decides the delivery of the open requests, and passes on the responses. */
  exchange(deliveryOf: (request: ClockedMessage) => ClockedDelivery): Promise<void> {
    for (const { clerk, message } of this.messages.sent) {
      const call = this.pendingOf(clerk);
      if (call !== undefined && message.fromClerk !== undefined) this.#sent.add(call, message.fromClerk);
    }
    return this.messages.roundTrip((message) =>
      message.what === 'requests' ? deliveryOf(message) : (this.interference.get(message.clerk) ?? 'deliver'),
    );
  }

  /** Executes a line `resend`. No clerk waits for the responses. Returns whether any request could be copied. */
  async resend(node: ClockedNode): Promise<boolean> {
    const late = this.#sent.late();
    for (const { call, request } of late) {
      if (!node.isUp) break;
      this.#resent.push(call);
      request.deliverCopy(node.id);
      await node.clock.drain();
    }
    return late.length > 0;
  }

  /** Returns the calls whose requests have been copied since the last time. */
  takeResent(): ClerkCall[] {
    return this.#resent.splice(0);
  }

  receive(): Promise<void> {
    return this.exchange(() => 'wait');
  }

  async heal(): Promise<void> {
    this.interference.clear();
    await this.messages.release();
  }
}
