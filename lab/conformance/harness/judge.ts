/**
 * Records every message of a test case as evidence, and passes it to the monitor
 * (`check/invariants/messages`).
 */
import { MonitorError } from '../../check/invariants/messages/assert.ts';

import { describeRule, raftRules } from '../../check/rules/rules.ts';
import { withObservedImpact } from '../../check/invariants/messages/harmless-message.ts';
import { checkMessage } from '../../check/invariants/messages/check-message.ts';
import { checkCandidateLog } from '../../check/invariants/messages/check-request.ts';
import type { MessageViolation } from '../../check/invariants/messages/citations.ts';
import { MessageIndex, type IndexedMessage } from '../../check/invariants/messages/message-index.ts';
import type { NodeState } from '../../check/invariants/messages/node-state.ts';
import { hasSameVoters, type VoterConfig } from '../../check/invariants/quorums.ts';
import { ViolationError } from '../../check/invariants/violation.ts';
import type { CommitRule } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import type { RpcResponse, Call, RequestVote } from '../../formats/history/rpc.ts';
import { LabError } from '../../support/lab-error.ts';
import { Activity } from './activity.ts';
import { isAppend, isCampaign } from './calls.ts';
import type { CaseEvent, ClientRequest } from './citations.ts';
import type { Commands } from './commands.ts';
import { afterReceiving, afterRequest, afterResponse, unknownState } from './known-state.ts';
import { NodeStates } from './node-states.ts';
import { Origins } from './origins.ts';
import { CaseViolation, CitedViolation, errorFor, Inconclusive } from './outcome.ts';
import { HarnessResponses } from './responses.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';
import type { Line, LineContent } from './transcript-line.ts';
import { Transcript, transcriptEntryOf, type TranscriptEntry } from './transcript.ts';

function toError({ obligedBy, ...found }: MessageViolation, subject: CaseEvent): ViolationError {
  const expected = raftRules[found.rule].expected ?? describeRule(found.rule);
  return errorFor(found, { subject, because: obligedBy, expected, proves: found.rule });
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
  readonly activity: Activity;
  readonly #origins: Origins;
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
  /** When the monitor found each violation. */
  readonly #foundAtMs = new Map<unknown, number>();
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
    this.#origins = new Origins(this.messages, commands, time);
    this.activity = new Activity(this.#origins);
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
    this.violation ??= this.#lostEntry ?? (found && this.#witnessed(found, latest)) ?? this.#unknownEntry;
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
    const foundAtMs = this.#foundAtMs.get(cause);
    if (foundAtMs !== undefined) this.transcript.endMs = foundAtMs;
    else if (isLackOfProgress(cause)) this.transcript.repeatsFromMs = repeatsFromMs;
  }

  /** Marks the lines that the error which has ended the test case cites. An unmet precondition is the node's inaction. */
  markProof(cause: unknown): void {
    const timeout = cause instanceof Inconclusive ? cause.timeout : undefined;
    this.transcript.markProof(
      cause instanceof CitedViolation ? cause.proof : { subject: timeout ?? this.activity.inaction },
    );
  }

  /** Records a request from a fake peer, and returns a function that records the node's response. */
  peerCalls(from: NodeId, request: Call): (response: RpcResponse) => void {
    const { states } = this;
    states.node = afterReceiving(states.node, request);
    const line = this.#add(transcriptEntryOf(from, realNode, request, undefined, this.#commands), {
      call: request,
    });
    this.#origins.peerCalls(request);
    const message = this.index.addRequest({ from, to: realNode, request, timeNs: this.#time.nowNs });
    this.onMessage?.(message);
    if (request.type === 'InstallSnapshot') this.hasRestored = true;
    if (this.#carriesReplayedCommand(request)) this.replayedCommands += 1;
    this.#addConfigurations();
    return (response) => {
      states.node = afterResponse(states.node, { from, call: request, response });
      const origins = this.#origins.ofRpc(request, response);
      this.#add(transcriptEntryOf(realNode, from, request, response), {
        call: request,
        response,
        request: line,
        origins,
      });
      this.#origins.nodeResponds(request, response);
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
    const origins = this.#origins.ofRpc(request);
    const line = this.#add({ ...sent, ...(isLost && { isLost }) }, { call: request, origins });
    const message = this.index.addRequest({ from: realNode, to, request, timeNs: this.#time.nowNs, isLost });
    this.#origins.nodeCalls(request, isLost, message.exchange.newEntries);
    this.#addConfigurations();
    this.#check(message);
    return (response, isDelayed = false) => {
      this.index.addResponse(message.exchange, { response, timeNs: this.#time.nowNs });
      const entry = transcriptEntryOf(to, realNode, request, response);
      if (isDelayed) this.transcript.markProbe(response);
      this.#add(isDelayed ? { ...entry, says: `${entry.says} (delayed)` } : entry, {
        call: request,
        response,
        request: line,
      });
      this.#origins.peerResponds(request, response);
    };
  }

  /**
   * Records a request of a client or of the operator, and returns a function that records the node's response.
   * @param id the request's idempotency key
   */
  clientCalls(
    operation: ClientRequest,
    says: string,
    id?: string,
  ): (outcome: LineContent['outcome'], says: string, isServed: boolean) => void {
    const sent = { from: 'client', to: realNode, kind: 'request', topic: 'entries', says } as const;
    const request = this.#add(sent, { operation });
    this.#origins.clientCalls(operation, id);
    return (outcome, text, isServed) => {
      const entry = { from: realNode, to: 'client', kind: 'answer', topic: 'entries', says: text } as const;
      this.#add(entry, {
        operation,
        outcome,
        isServed,
        request,
        origins: this.#origins.ofResponse(operation),
      });
      this.#origins.clientGetsResponse(operation, isServed);
    };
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
    this.#add({ from: realNode, to: realNode, kind: 'event', says: text, topic: 'entries' });
  }

  /**
   * Runs the checks at the end of a test case. Throws `ViolationError` if the node has lost an entry or left
   * a client without a response. Also throws if one of the node's responses contradicts the node's RPCs.
   */
  async checkResponses(voters: readonly NodeId[], pauseMs: number, guarantees: Guarantees): Promise<void> {
    this.violation ??= this.#lostEntry ?? this.#unknownEntry;
    if (this.isLearning) return;
    const found = this.responses.firstViolation({ voters, outgoing: [] }, guarantees);
    this.violation ??= found && toError(found.violation, found.response);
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
    const errorOf = (found: MessageViolation): ViolationError =>
      this.#witnessed(found, message.response ?? message.exchange.request);
    for (const { symptom, ...found } of this.#violationsIn(message)) {
      if (symptom === undefined) this.violation ??= errorOf(withObservedImpact(this.index, message, found));
      else if (symptom === 'lost-entry') this.#lostEntry ??= errorOf(found);
      else if (symptom === 'unknown-entry') this.#unknownEntry ??= errorOf(found);
      else if (this.hasDurablePeers) this.violation ??= errorOf({ ...found, isTimingIndependent: true });
    }
  }

  #witnessed(found: MessageViolation, message: CaseEvent): ViolationError {
    const error = toError(found, message);
    this.#foundAtMs.set(error, this.#time.nowMs);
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

  #add(entry: Omit<TranscriptEntry, 'atMs'>, content?: LineContent): Line | undefined {
    // The transcript ends with the message that violated a rule.
    if (this.#time.isOver || this.violation !== undefined) return undefined;
    this.#time.beforeEvent();
    const nodes = this.states.all;
    const line = this.transcript.add({ atMs: this.#time.nowMs, ...entry, nodes }, content);
    this.activity.add(line);
    return line;
  }
}
