/**
 * Records every message of a test case as evidence, and passes it to the monitor
 * (`check/invariants/messages`).
 */
import { MonitorError } from '../../check/invariants/messages/assert.ts';

import { describeRule, raftRules } from '../../check/rules/rules.ts';
import { withObservedImpact } from '../../check/invariants/messages/harmless-message.ts';
import { checkMessage } from '../../check/invariants/messages/check-message.ts';
import { checkCandidateLog, type MessageViolation } from '../../check/invariants/messages/check-request.ts';
import { MessageIndex, type IndexedMessage } from '../../check/invariants/messages/message-index.ts';
import type { NodeState } from '../../check/invariants/messages/node-state.ts';
import { hasSameVoters, type VoterConfig } from '../../check/invariants/quorums.ts';
import { ViolationError, type Violation } from '../../check/invariants/violation.ts';
import type { CommitRule } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import type { RpcResponse, Call, RequestVote } from '../../formats/history/rpc.ts';
import { LabError } from '../../support/lab-error.ts';
import { isAppend, isCampaign } from './calls.ts';
import type { Commands } from './commands.ts';
import { afterReceiving, afterRequest, afterResponse, unknownState } from './known-state.ts';
import { NodeStates } from './node-states.ts';
import { CaseViolation, errorFor, Inconclusive, raftRuleOf, type CheckName } from './outcome.ts';
import type { LineContent } from './proof-lines.ts';
import { HarnessResponses } from './responses.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';
import { messageOf } from './witness.ts';
import { Transcript, transcriptEntryOf, type TranscriptEntry } from './transcript.ts';

function toError(found: Violation | undefined): ViolationError | undefined {
  return (
    found &&
    errorFor(found, {
      expected: raftRules[found.rule].expected ?? describeRule(found.rule),
      proves: found.rule,
    })
  );
}

function isAboutVoteRequest(error: ViolationError): boolean {
  const witness = error instanceof CaseViolation ? error.witness : undefined;
  return witness !== undefined && 'sent' in witness && isCampaign(witness.sent);
}

/** Advice may also follow a wait for the whole liveness timeout. */
function isLackOfProgress(cause: unknown): boolean {
  if (cause instanceof Inconclusive) return cause.timeout !== undefined;
  return cause instanceof CaseViolation && (cause.witness === undefined || 'timedOut' in cause.witness);
}

export class HarnessJudge {
  /** The first violation. */
  violation: ViolationError | undefined;
  /**
   * Set once a message could not be mapped to or from the node's own types, or could not be kept. The test
   * case ends then, and nothing that happens afterwards counts against the node.
   */
  unmapped: Error | undefined;
  /** True while the harness only probes the node or sets it up. The node's messages are not checked then. */
  isLearning = false;
  /** Whether the fake peers keep all committed entries. Handwritten test cases may reset their logs. */
  hasDurablePeers = false;
  /** Whether the node had to rebuild its state, from its disk or from a snapshot. */
  hasRestored = false;
  /** How many AppendEntries of the fake peers have carried a command that was replayed from a recording. */
  replayedCommands = 0;
  /** Called after a message from the node, or a request to it, has been recorded. */
  onMessage: ((message: IndexedMessage) => void) | undefined;
  readonly transcript = new Transcript();
  readonly states: NodeStates;
  readonly index: MessageIndex;
  readonly responses: HarnessResponses;
  /** The state of the node under test, as its messages reveal it. */
  readonly messages: NodeState;
  readonly #time: HarnessTime;
  readonly #commands: Commands;
  readonly #initialConfigs: readonly VoterConfig[];
  /**
   * The first violation in which the node lost an acknowledged entry. It is held back until the test case
   * ends, because a test case that examines the same vote request knows better what caused the loss.
   */
  #lostEntry: ViolationError | undefined;
  /** The first entry of unknown origin. It is reported only if the test case itself finds nothing. */
  #unknownEntry: ViolationError | undefined;
  /** The message in which the monitor found each violation. */
  readonly #witnesses = new Map<unknown, { readonly message: object; readonly atMs: number }>();
  #monitorError: MonitorError | undefined;
  /** How many of `index.configurations.sent` have been added to the node's possible configurations. */
  #configsAdded = 0;

  constructor(time: HarnessTime, voters: readonly NodeId[], commands: Commands, commitRule: CommitRule) {
    const initialEntries = commands.first.length;
    this.#time = time;
    this.#commands = commands;
    this.states = new NodeStates(commands);
    this.#initialConfigs = [{ voters, outgoing: [] }];
    const isTracked = (node: NodeId): boolean => node === realNode;
    this.index = new MessageIndex({
      isTracked,
      voterConfigs: this.#initialConfigs,
      initialEntries,
      commitRule,
    });
    this.responses = new HarnessResponses(this.index, time);
    this.messages = this.index.node(realNode);
  }

  /**
   * Whether the voters differ from the initial voters. A test case that changes the voters must do its own
   * quorum checks.
   */
  get hasChangedVoters(): boolean {
    return this.messages.voterConfigs !== this.#initialConfigs;
  }

  /** Whether a message has shown that the node's log is not what it has acknowledged. */
  get hasWrongLog(): boolean {
    return (this.#lostEntry ?? this.#unknownEntry) !== undefined;
  }

  throwIfViolated(): void {
    if (this.#monitorError !== undefined) throw this.#monitorError;
    if (this.unmapped !== undefined) throw this.unmapped;
    if (this.violation !== undefined) throw this.violation;
  }

  /**
   * Throws `ViolationError` if a vote request of the node has shown that it lost an acknowledged entry.
   * @param latest a request that the node sent after all of its acknowledgements. Its term then does not matter.
   */
  throwIfEntryLost(latest: RequestVote | undefined): void {
    const found = latest && checkCandidateLog(this.messages, { ...latest, term: Infinity });
    this.violation ??= this.#lostEntry ?? this.#witnessed(found, latest) ?? this.#unknownEntry;
    this.throwIfViolated();
  }

  /**
   * Returns the error to report for a test case that threw `error`. If a violation was recorded earlier, the
   * violation is returned, since it explains later errors. But a `LabError` is always returned unchanged,
   * since a failure of the lab may have caused the violation.
   */
  causeOf(error: unknown): unknown {
    if (error instanceof LabError) return error;
    if (this.#monitorError !== undefined) return this.#monitorError;
    // A lost entry explains a wrong read or a stall, whichever rule the test case is about.
    const isSymptom = error instanceof ViolationError && !isAboutVoteRequest(error);
    return this.unmapped ?? this.violation ?? (isSymptom ? this.#lostEntry : undefined) ?? error;
  }

  /** After a wait for the whole liveness timeout, shows where the node first went wrong instead of the wait's end. */
  showFirstEvent(cause: unknown): void {
    const { repeatsFromMs } = this.#time;
    if (repeatsFromMs === Infinity) return;
    const witness = this.#witnesses.get(cause);
    if (witness !== undefined) this.transcript.endMs = witness.atMs;
    else if (isLackOfProgress(cause)) this.transcript.omitRepetitions(repeatsFromMs);
  }

  /**
   * Marks the lines of the transcript that prove the error which has ended the test case.
   * @param tested the rule of the test case
   */
  markProof(cause: unknown, tested?: CheckName): void {
    const stated = cause instanceof CaseViolation ? cause.witness : undefined;
    const witness = (stated && messageOf(stated)) ?? this.#witnesses.get(cause)?.message;
    if (witness !== undefined) this.transcript.markWitness(witness);
    const { proves, rule } = cause instanceof ViolationError ? cause.violation : {};
    const failed = { rule: proves ?? raftRuleOf(rule ?? tested), isProven: proves !== undefined };
    this.transcript.markProof(failed, cause instanceof CaseViolation ? cause.shownBy : undefined);
  }

  /** Records a request from a fake peer, and returns a function that records the node's response. */
  peerCalls(from: NodeId, request: Call): (response: RpcResponse) => void {
    const { states } = this;
    states.node = afterReceiving(states.node, request);
    this.#add(transcriptEntryOf(from, realNode, request, undefined, this.#commands), { call: request });
    const message = this.index.addRequest({ from, to: realNode, request, timeNs: this.#time.nowNs });
    this.onMessage?.(message);
    if (request.type === 'InstallSnapshot') this.hasRestored = true;
    if (this.#carriesReplayedCommand(request)) this.replayedCommands += 1;
    this.#addConfigurations();
    return (response) => {
      states.node = afterResponse(states.node, { from, call: request, response });
      this.#add(transcriptEntryOf(realNode, from, request, response), { call: request, response });
      this.#check(this.index.addResponse(message.exchange, { response, timeNs: this.#time.nowNs }));
    };
  }

  /** Records a request from the node, and returns a function that records the fake peer's response. */
  nodeCalls(
    to: NodeId,
    request: Call,
    isLost: boolean,
  ): (response: RpcResponse, isDelayed?: boolean) => void {
    this.states.node = afterRequest(this.states.node, request);
    const sent = transcriptEntryOf(realNode, to, request, undefined, this.#commands);
    this.#add({ ...sent, ...(isLost && { isLost }) }, { call: request });
    const message = this.index.addRequest({ from: realNode, to, request, timeNs: this.#time.nowNs, isLost });
    this.#addConfigurations();
    this.#check(message);
    return (response, isDelayed = false) => {
      this.index.addResponse(message.exchange, { response, timeNs: this.#time.nowNs });
      const entry = transcriptEntryOf(to, realNode, request, response);
      if (isDelayed) this.transcript.markProbe(response);
      this.#add(isDelayed ? { ...entry, says: `${entry.says} (delayed)` } : entry, {
        call: request,
        response,
      });
    };
  }

  record(from: string, to: string, kind: TranscriptEntry['kind'], text: string, content?: LineContent): void {
    this.#add({ from, to, kind, says: text, topic: 'entries' }, content);
  }

  /** Notes that the fake peers have elected one of them, without any message. */
  peerLeads(peer: NodeId, term: number): void {
    const says = `${peer} becomes leader of term ${term}`;
    this.#add({ from: realNode, to: realNode, kind: 'event', says, topic: 'election' });
  }

  /**
   * Adds something other than a message to the transcript.
   * @param change what happens to the node's process, if anything
   */
  event(text: string, change?: 'starting' | 'paused' | 'up'): void {
    const { states } = this;
    // Only the node's next messages can show what has survived a restart.
    if (change === 'starting') states.node = unknownState(realNode, change);
    else if (change !== undefined) states.node = { ...states.node, state: change };
    this.record(realNode, realNode, 'event', text);
  }

  /**
   * Runs the checks at the end of a test case. Throws `ViolationError` if the node has lost an entry or left
   * a client without a response. Also throws if one of the node's responses contradicts the node's RPCs.
   */
  async checkResponses(voters: readonly NodeId[], pauseMs: number, guarantees: Guarantees): Promise<void> {
    this.violation ??= this.#lostEntry ?? this.#unknownEntry;
    if (this.isLearning) return;
    const { found, witness } = this.responses.firstViolation({ voters, outgoing: [] }, guarantees);
    if (this.violation === undefined && witness !== undefined) this.transcript.markWitness(witness);
    this.violation ??= toError(found);
    this.throwIfViolated();
    await this.responses.requireResponses(pauseMs);
  }

  #carriesReplayedCommand(request: Call): boolean {
    if (!isAppend(request)) return false;
    return request.entries.some(({ term, command = null }, offset) => {
      const position = { index: request.prevLogIndex + 1 + offset, term };
      return command !== null && this.index.entries.at(position)?.sender !== realNode;
    });
  }

  /** From the moment that a configuration is sent to or by the node, the node may form its quorums from it. */
  #addConfigurations(): void {
    const { sent } = this.index.configurations;
    for (const { config } of sent.slice(this.#configsAdded)) {
      const { voterConfigs } = this.messages;
      const { voters, outgoing } = config;
      // An empty list means that quorums are not checked at all.
      if (voterConfigs.length > 0 && !voterConfigs.some((known) => hasSameVoters(known, config)))
        this.messages.voterConfigs = [...voterConfigs, { voters, outgoing }];
    }
    this.#configsAdded = sent.length;
  }

  #check(message: IndexedMessage): void {
    this.onMessage?.(message);
    if (this.isLearning) return;
    const errorOf = (found: Violation): ViolationError | undefined =>
      this.#witnessed(found, message.response ?? message.exchange.request);
    for (const { symptom, ...found } of this.#violationsIn(message)) {
      if (symptom === undefined) this.violation ??= errorOf(withObservedImpact(this.index, message, found));
      else if (symptom === 'lost-entry') this.#lostEntry ??= errorOf(found);
      else if (symptom === 'unknown-entry') this.#unknownEntry ??= errorOf(found);
      else if (this.hasDurablePeers) this.violation ??= errorOf({ ...found, isTimingIndependent: true });
    }
  }

  #witnessed(found: Violation | undefined, message: object | undefined): ViolationError | undefined {
    const error = toError(found);
    if (error !== undefined && message !== undefined)
      this.#witnesses.set(error, { message, atMs: this.#time.nowMs });
    return error;
  }

  /** Keeps an error for the test case's next wait. The connection's handler would blame it on the node's bytes. */
  #violationsIn(message: IndexedMessage): readonly MessageViolation[] {
    try {
      return checkMessage(this.index, message);
    } catch (error) {
      if (!(error instanceof MonitorError)) throw error;
      this.#monitorError ??= error;
      return [];
    }
  }

  #add(entry: Omit<TranscriptEntry, 'atMs'>, content?: LineContent): void {
    // The transcript ends with the message that violated a rule.
    if (this.#time.isOver || this.violation !== undefined) return;
    const nodes = this.states.all;
    this.transcript.add({ atMs: this.#time.nowMs, ...entry, nodes }, content);
  }
}
