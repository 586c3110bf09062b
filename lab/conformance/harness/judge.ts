/**
 * Records every message of a test case as evidence, and checks each message against the invariants that apply
 * to all test cases.
 */
import { describeRule, type RaftRuleName } from '../../check/invariants/catalogue.ts';
import { checkResentCommands, checkSender } from '../../check/invariants/messages/check-message.ts';
import { MessageIndex, type IndexedMessage } from '../../check/invariants/messages/message-index.ts';
import type { NodeState } from '../../check/invariants/messages/node-state.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import type { Violation, ViolationError } from '../../check/invariants/violation.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { LabError } from '../../support/lab-error.ts';
import { errorFor } from './outcome.ts';
import { HarnessResponses } from './responses.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';
import { Transcript, transcriptEntryOf, type TranscriptEntry } from './transcript.ts';

/** The rules that a node violates by losing or replacing an entry. */
const lostEntryRules: readonly RaftRuleName[] = [
  'log-remembered',
  'truncates-conflicts-only',
  'log-matching',
];

/**
 * The text of the "expected" line in a failure report, by rule. A rule that is not listed here uses its
 * description from the rule catalogue.
 */
const expectations: Readonly<Partial<Record<RaftRuleName, string>>> = {
  'elected-by-quorum': 'no leader without the persisted votes of a majority',
  'votes-for-newer-logs': 'votes only for logs that are at least as up to date',
  'one-vote-a-term': 'at most one vote per term',
  'votes-remembered': 'at most one vote per term',
  'terms-grow': 'a term that never decreases',
  'term-remembered': 'a term that never decreases',
  'commits-own-term': 'entries of earlier terms committed only along with an entry of the leader’s own term',
  'committed-on-quorum': 'an entry committed only after a majority has acknowledged it',
  'one-change-at-a-time': 'one configuration change at a time',
};

function toError(found: Violation | undefined): ViolationError | undefined {
  return found && errorFor(found, { expected: expectations[found.rule] ?? describeRule(found.rule) });
}

export class HarnessJudge {
  /** The first violation. */
  violation: ViolationError | undefined;
  /**
   * Set once a message could not be mapped to or from the node's own types. The test case ends then, and
   * nothing that happens afterwards counts against the node.
   */
  unmapped: Error | undefined;
  /** True while the harness only probes the node or sets it up. The node's messages are not checked then. */
  isLearning = false;
  /** Whether the node had to rebuild its state, from its disk or from a snapshot. */
  hasRestored = false;
  readonly transcript = new Transcript();
  readonly index: MessageIndex;
  readonly responses: HarnessResponses;
  /** The state of the node under test, as its messages reveal it. */
  readonly messages: NodeState;
  readonly #time: HarnessTime;
  readonly #initialConfigs: readonly VoterConfig[];
  /**
   * The first violation in which the node lost an acknowledged entry. It is held back until the test case
   * ends, so that a violation of the test case's own rule takes precedence.
   */
  #lostEntry: ViolationError | undefined;

  /** @param initialEntries the number of entries that every log starts with */
  constructor(time: HarnessTime, voters: readonly NodeId[], initialEntries: number) {
    this.#time = time;
    this.#initialConfigs = [{ voters, outgoing: [] }];
    const isTracked = (node: NodeId): boolean => node === realNode;
    this.index = new MessageIndex({ isTracked, voterConfigs: this.#initialConfigs, initialEntries });
    this.responses = new HarnessResponses(this.index, time);
    this.messages = this.index.node(realNode);
    this.messages.keepsOwnEntries = true;
  }

  /**
   * Whether the voters differ from the initial voters. A test case that changes the voters must do its own
   * quorum checks.
   */
  get hasChangedVoters(): boolean {
    return this.messages.voterConfigs !== this.#initialConfigs;
  }

  throwIfViolated(): void {
    if (this.unmapped !== undefined) throw this.unmapped;
    if (this.violation !== undefined) throw this.violation;
  }

  /**
   * Returns the error to report for a test case that threw `error`. If a violation was recorded earlier, the
   * violation is returned, since it explains later errors. But a `LabError` is always returned unchanged,
   * since a failure of the lab may have caused the violation.
   */
  causeOf(error: unknown): unknown {
    return error instanceof LabError ? error : (this.unmapped ?? this.violation ?? error);
  }

  /** Records a request from a fake peer, and returns a function that records the node's response. */
  peerCalls(from: NodeId, request: Call): (response: RpcResponse) => void {
    this.#add(transcriptEntryOf(from, realNode, request));
    const { exchange } = this.index.addRequest({ from, to: realNode, request, timeNs: this.#time.nowNs });
    if (request.type === 'InstallSnapshot') this.hasRestored = true;
    return (response) => {
      this.#add(transcriptEntryOf(realNode, from, request, response));
      this.#check(this.index.addResponse(exchange, { response, timeNs: this.#time.nowNs }));
    };
  }

  /** Records a request from the node, and returns a function that records the fake peer's response. */
  nodeCalls(to: NodeId, request: Call, isLost: boolean): (response: RpcResponse) => void {
    this.#add({ ...transcriptEntryOf(realNode, to, request), ...(isLost && { isLost }) });
    const message = this.index.addRequest({ from: realNode, to, request, timeNs: this.#time.nowNs, isLost });
    this.#check(message);
    if (!this.isLearning) this.violation ??= toError(checkResentCommands(this.index, message.exchange)[0]);
    return (response) => {
      this.index.addResponse(message.exchange, { response, timeNs: this.#time.nowNs });
      this.#add(transcriptEntryOf(to, realNode, request, response));
    };
  }

  record(from: string, to: string, kind: TranscriptEntry['kind'], text: string): void {
    this.#add({ from, to, kind, says: text, topic: 'entries' });
  }

  /** Adds something other than a message, such as a restart, to the transcript. */
  event(text: string): void {
    this.record(realNode, realNode, 'event', text);
  }

  /**
   * Runs the checks at the end of a test case. Throws `ViolationError` if the node has lost an entry or left
   * a client without a response. Also throws if one of the node's responses contradicts the node's RPCs.
   */
  async checkResponses(voters: readonly NodeId[], pauseMs: number): Promise<void> {
    this.violation ??= this.#lostEntry;
    if (this.isLearning) return;
    this.violation ??= toError(this.responses.firstViolation({ voters, outgoing: [] }));
    this.throwIfViolated();
    await this.responses.requireResponses(pauseMs);
  }

  #check(message: IndexedMessage): void {
    if (this.isLearning) return;
    for (const found of checkSender(this.index, message)) {
      if (lostEntryRules.includes(found.rule)) this.#lostEntry ??= toError(found);
      else this.violation ??= toError(found);
    }
  }

  #add(entry: Omit<TranscriptEntry, 'atMs'>): void {
    // The transcript ends with the message that violated a rule.
    if (this.#time.isOver || this.violation !== undefined) return;
    this.transcript.add({ atMs: this.#time.nowMs, ...entry });
  }
}
