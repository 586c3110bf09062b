/** Elections as they show in one node's turns (Raft §5.2, §5.4.1; thesis §4.2, §9.6). */
import { isVoter, type Configuration } from '@raft-lab/node/core/configuration.ts';
import type { Input } from '@raft-lab/node/core/effects.ts';
import type { Position } from '@raft-lab/node/core/entry.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import type { VoteRequest } from '@raft-lab/node/core/messages.ts';
import type { Timing } from '@raft-lab/node/core/state.ts';
import { inWords } from '../../../check/invariants/breach.ts';
import { judgeVote } from '../../../check/invariants/judge-elections.ts';
import { isUpToDate } from '../../../check/invariants/term-log.ts';
import { isFromLeader, reconfigures, type Arrival, type TurnEnd, type Turn } from './turn.ts';

export class ElectionJudge {
  readonly #timing: Timing;
  readonly #configurationAt: (index: LogIndex) => Configuration;
  /** Ticks since the leader was heard. A node that has just begun has heard none. */
  #silence: number;
  /** Ticks since anything that sets an election timer. */
  #quiet = 0;
  /** A snapshot is on its way to the disk, to take the log's place. */
  #installing = false;

  constructor(timing: Timing, configurationAt: (index: LogIndex) => Configuration) {
    this.#timing = timing;
    this.#configurationAt = configurationAt;
    this.#silence = timing.electionTicksMax;
  }

  #takes(input: Input, { status, term }: TurnEnd): void {
    if (input.kind === 'tick' && status.role !== 'leader') {
      this.#silence += 1;
      this.#quiet += 1;
    } else if (input.kind === 'message' && isFromLeader(input.message, term)) this.#silence = 0;
    else if (input.kind === 'snapshot-stored' || input.kind === 'snapshot-failed') this.#installing = false;
  }

  judge(turn: Turn): void {
    const { arrival, made, effects, report } = turn;
    for (const input of turn.inputs) this.#takes(input, turn.before);
    for (const { to, message } of made) {
      if (message.kind === 'vote-request' && this.#installing) {
        report({
          rule: 'no-campaign-while-installing',
          says: `calls an election although a snapshot is about to take the place of its log`,
        });
      }
      if (message.kind !== 'vote' || !message.granted || arrival?.from !== to) continue;
      if (arrival.message.kind === 'vote-request')
        report(judgeVote(message.term, to, arrival.message.last, arrival.last));
    }
    if (arrival?.message.kind === 'vote-request') this.#answers(turn, arrival, arrival.message);
    if (arrival?.message.kind === 'vote') learns(turn, arrival, arrival.message.committed);
    this.#campaigns(turn);
    if (effects.install !== null) this.#installing = true;
  }

  /** A voter ignores removed candidates, defends a leader that it hears, and answers all others. */
  #answers(turn: Turn, arrival: Arrival, request: VoteRequest): void {
    const { before, after, made, report } = turn;
    const { from } = arrival;
    const { status } = before;
    const answer = made.find(({ to, message }) => to === from && message.kind === 'vote')?.message;
    const granted = answer?.kind === 'vote' && answer.granted;
    const removed = this.#configurationAt(status.configIndex).removed.includes(from);
    if (removed && request.committed.index < status.configIndex) {
      if (answer === undefined && after.term === before.term) return;
      report({
        rule: 'removed-ignored',
        says: `heeds an election that ${from} calls, which the configuration at ${status.configIndex} has removed and which does not know it`,
      });
      return;
    }
    learns(turn, arrival, request.committed);
    // While a new term is on its way to the disk, the status does not show the leader of that term.
    if (status.term !== before.term) return;
    const follows = status.leader !== null && this.#silence < this.#timing.electionTicksMin;
    const defends = status.role === 'leader' || follows;
    if (defends && !request.transfer) {
      if (request.term <= before.term || (!granted && after.term === before.term)) return;
      report({
        rule: 'leader-defended',
        says: `takes part in an election that ${from} calls, although it ${status.role === 'leader' ? 'leads' : `heard ${status.leader ?? ''} lead ${this.#silence} ticks ago`}`,
      });
      return;
    }
    if (answer === undefined) {
      report({
        rule: 'votes-answered',
        says: `says nothing to ${from}, which asks for its vote in term ${request.term} and has nobody to wait for`,
      });
      return;
    }
    // In a new term it has voted for nobody.
    if (granted || request.term <= before.term || !isUpToDate(request.last, arrival.last)) return;
    report({
      rule: 'votes-for-newer-logs',
      says: `refuses its vote to ${from} in term ${request.term}, although that one's log is no older: it ends with ${inWords(request.last)}, its own with ${inWords(arrival.last)}`,
    });
  }

  /** A voter that hears nobody calls an election before long. */
  #campaigns(turn: Turn): void {
    const { node, before, after, arrival, made, report } = turn;
    const { status } = after;
    const set =
      before.term !== after.term ||
      before.status.role !== status.role ||
      before.status.leader !== status.leader ||
      reconfigures(turn) ||
      (arrival !== null && isFromLeader(arrival.message, before.term)) ||
      made.some(
        ({ message }) => message.kind === 'vote-request' || (message.kind === 'vote' && message.granted),
      );
    if (set || this.#installing || status.role === 'leader') this.#quiet = 0;
    if (this.#quiet <= this.#timing.electionTicksMax || !isVoter(status, node)) return;
    report({
      rule: 'voters-campaign',
      says: `is a voter, has heard nobody for ${this.#quiet} ticks and calls no election`,
    });
  }
}

/** A node commits the entries that others know to be committed, as far as the logs agree. */
function learns({ after, report }: Turn, { from, held }: Arrival, committed: Position): void {
  if (held !== committed.term || committed.index <= after.status.commitIndex) return;
  report({
    rule: 'learns-from-votes',
    says: `hears from ${from} that the entry ${committed.index} of term ${committed.term}, which it has, is committed, and goes on with ${after.status.commitIndex}`,
  });
}
