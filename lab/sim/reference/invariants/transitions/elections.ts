/** Checks how a node behaves in elections (Raft §5.2, §5.4.1; thesis §4.2, §9.6). */
import { isVoter, type Configuration } from '@raft-lab/node/core/configuration.ts';
import type { Input } from '@raft-lab/node/core/effects.ts';
import type { Position } from '@raft-lab/node/core/entry.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import type { VoteRequest } from '@raft-lab/node/core/messages.ts';
import type { Timing } from '@raft-lab/node/core/state.ts';
import {
  checkCommitLearnedFromVote,
  checkElectionRestriction,
  checkElectionStarts,
  checkLeaderStickiness,
  checkNoElectionDuringInstall,
  checkRemovedCandidateIgnored,
  checkVoteRequestGetsResponse,
} from '../../../../check/invariants/rules/elections.ts';
import {
  changesConfiguration,
  isFromLeader,
  type MessageArrival,
  type TransitionEnd,
  type Transition,
} from './transition.ts';

export class ElectionChecker {
  readonly #timing: Timing;
  readonly #configurationAt: (index: LogIndex) => Configuration;
  /**
   * Ticks since the last message from a leader. The initial value is a full election timeout, because a node
   * that has just started has had no contact with a leader.
   */
  #ticksSinceContact: number;
  /** Ticks since the last event that resets the election timer. */
  #idleTicks = 0;
  /** Whether the node is writing a received snapshot to disk. That snapshot will replace its log. */
  #isInstalling = false;

  constructor(timing: Timing, configurationAt: (index: LogIndex) => Configuration) {
    this.#timing = timing;
    this.#configurationAt = configurationAt;
    this.#ticksSinceContact = timing.electionTicksMax;
  }

  check(transition: Transition): void {
    const { node, arrival, outgoing, effects, report } = transition;
    for (const input of transition.inputs) this.#update(input, transition.before);
    for (const { to, message } of outgoing) {
      if (message.kind === 'vote-request') report(checkNoElectionDuringInstall(node, this.#isInstalling));
      if (message.kind !== 'vote' || !message.granted || arrival?.from !== to) continue;
      if (arrival.message.kind !== 'vote-request') continue;
      const logs = { candidateLast: arrival.message.last, voterLast: arrival.last };
      report(checkElectionRestriction(node, { term: message.term, candidate: to, ...logs, isGranted: true }));
    }
    if (arrival?.message.kind === 'vote-request')
      this.#checkVoteRequest(transition, arrival, arrival.message);
    if (arrival?.message.kind === 'vote') checkCommitInVote(transition, arrival, arrival.message.committed);
    this.#checkTimeout(transition);
    if (effects.install !== null) this.#isInstalling = true;
  }

  #update(input: Input, { status, term }: TransitionEnd): void {
    if (input.kind === 'tick' && status.role !== 'leader') {
      this.#ticksSinceContact += 1;
      this.#idleTicks += 1;
    } else if (input.kind === 'message' && isFromLeader(input.message, term)) this.#ticksSinceContact = 0;
    else if (input.kind === 'snapshot-stored' || input.kind === 'snapshot-failed') this.#isInstalling = false;
  }

  /**
   * Checks the node's reaction to a vote request. The node must ignore a candidate that was removed from the
   * cluster, must not help to replace a live leader (leader stickiness), and must respond to every other
   * request.
   */
  #checkVoteRequest(transition: Transition, arrival: MessageArrival, request: VoteRequest): void {
    const { node, before, after, outgoing, report } = transition;
    const { from: candidate } = arrival;
    const { term } = request;
    const { status } = before;
    const response = outgoing.find(({ to, message }) => to === candidate && message.kind === 'vote')?.message;
    const isGranted = response?.kind === 'vote' && response.granted;
    const reaction = {
      candidate,
      term,
      hasResponded: response !== undefined,
      isGranted,
      hasChangedTerm: after.term !== before.term,
    };
    const isRemoved = this.#configurationAt(status.configIndex).removed.includes(candidate);
    if (isRemoved && request.committed.index < status.configIndex) {
      report(checkRemovedCandidateIgnored(node, reaction, status.configIndex));
      return;
    }
    checkCommitInVote(transition, arrival, request.committed);
    // While a new term is being written to disk, `status` still describes the old term. The current leader is
    // then unknown, so skip the remaining checks.
    if (status.term !== before.term) return;
    const ticksSinceContact = this.#ticksSinceContact;
    const recentLeader = ticksSinceContact < this.#timing.electionTicksMin ? status.leader : null;
    const leader = status.role === 'leader' ? node : recentLeader;
    if (leader !== null && !request.transfer) {
      if (term > before.term)
        report(checkLeaderStickiness(node, reaction, { node: leader, ticksSinceContact }));
      return;
    }
    report(checkVoteRequestGetsResponse(node, reaction));
    // From here on, the node has refused its vote in a term higher than its own. The node cannot have voted
    // in that term yet, so the only valid reason to refuse is that the candidate's log is less up to date.
    if (response === undefined || isGranted || term <= before.term) return;
    report(
      checkElectionRestriction(node, {
        term,
        candidate,
        candidateLast: request.last,
        voterLast: arrival.last,
        isGranted,
      }),
    );
  }

  #checkTimeout(transition: Transition): void {
    const { node, before, after, arrival, outgoing, report } = transition;
    const { status } = after;
    const resetsTimer =
      before.term !== after.term ||
      before.status.role !== status.role ||
      before.status.leader !== status.leader ||
      changesConfiguration(transition) ||
      (arrival !== null && isFromLeader(arrival.message, before.term)) ||
      outgoing.some(
        ({ message }) => message.kind === 'vote-request' || (message.kind === 'vote' && message.granted),
      );
    if (resetsTimer || this.#isInstalling || status.role === 'leader') this.#idleTicks = 0;
    if (isVoter(status, node))
      report(checkElectionStarts(node, this.#idleTicks, this.#timing.electionTicksMax));
  }
}

function checkCommitInVote(
  { node, after, report }: Transition,
  { from, localTerm }: MessageArrival,
  committed: Position,
): void {
  const { commitIndex } = after.status;
  report(checkCommitLearnedFromVote(node, { sender: from, committed, localTerm, commitIndex }));
}
