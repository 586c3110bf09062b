/** Mutants based on public bug reports, mostly about term handling and about nodes that were down. */
import type { Input } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { NodeId, Term } from '@raft-lab/node/core/ids.ts';
import { becomeFollower } from '@raft-lab/node/core/roles.ts';
import { ByteReader } from '@raft-lab/node/encoding/bytes.ts';
import type { AppliedCommand } from '@raft-lab/node/registers/registers.ts';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import { Sessions } from '@raft-lab/node/registers/sessions.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { overrideRules, rewriteIncoming, withCore } from '@raft-lab/node/mutants/interceptors.ts';
import { ExtensibleRaft } from './extensible-raft.ts';

/** A faulty leader that steps down on any append from another leader, even one with a stale term. */
class YieldsToOldLeaders extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind !== 'message' || this.state.role.kind !== 'leader') return;
    const { message } = input;
    const isAppend = message.kind === 'append' || message.kind === 'heartbeat';
    if (isAppend && message.term < this.state.term) becomeFollower(this.state, this.state.term, null);
  }
}

/** A faulty candidate that goes back to its old term, as a follower, when its previous leader contacts it. */
class ReturnsToOldLeaders extends ExtensibleRaft {
  #ledTerm: Term = 0;

  override step(input: Input, nowMs?: number): void {
    const { state } = this;
    if (state.leader !== null) this.#ledTerm = state.term;
    const message = input.kind === 'message' ? input.message : null;
    const isOld = message?.kind === 'append' || message?.kind === 'heartbeat';
    if (isOld && state.role.kind === 'candidate' && message.term === this.#ledTerm) state.term = message.term;
    super.step(input, nowMs);
  }
}

/**
 * A faulty leader that adopts the higher term of another leader's heartbeat without stepping down. It steps
 * down only after the next write.
 */
class LeadsUntilNextWrite extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    const { state } = this;
    const message = input.kind === 'message' ? input.message : null;
    const isBeat =
      message?.kind === 'heartbeat' || (message?.kind === 'append' && message.entries.length === 0);
    if (isBeat && state.role.kind === 'leader' && message.term > state.term) state.term = message.term;
    else super.step(input, nowMs);
  }
}

class TakesTermOfSnapshot extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind === 'snapshot-stored' && this.state.restore === input.snapshot)
      this.state.term = input.snapshot.base.term;
  }
}

/**
 * A faulty leader that stops replicating to a learner if the learner does not respond within one election
 * timeout after the election.
 */
class MissesAbsentLearners extends ExtensibleRaft {
  #term: Term = 0;
  #learners: readonly NodeId[] = [];
  #ticks = 0;

  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    const { role, term, configuration, timing } = this.state;
    if (role.kind !== 'leader') return;
    if (term !== this.#term) {
      this.#term = term;
      this.#learners = configuration.learners;
      this.#ticks = 0;
    }
    if (input.kind !== 'tick') return;
    this.#ticks += 1;
    if (this.#ticks !== timing.electionTicksMax) return;
    for (const learner of this.#learners) {
      const progress = role.progress.get(learner);
      if (progress?.match === 0 && progress.ackedRound === 0) role.progress.delete(learner);
    }
  }
}

/**
 * A faulty state machine that reports a retried compare-and-set as successful although the original attempt
 * failed.
 */
class RepeatsAsSuccess extends Registers {
  #known = new Sessions();

  override apply(entry: Entry): AppliedCommand | null {
    const applied = super.apply(entry);
    const session = applied?.command.session ?? null;
    if (applied === null || session === null || applied.answer.kind === 'superseded') return applied;
    const isRepeated = this.#known.find(session) !== undefined;
    this.#known.remember(session, applied.answer);
    return isRepeated && applied.answer.kind === 'not-swapped'
      ? { ...applied, answer: { kind: 'swapped' } }
      : applied;
  }

  override restore(bytes: Uint8Array): void {
    super.restore(bytes);
    const reader = new ByteReader(bytes);
    reader.u48();
    reader.u32();
    for (let texts = 2 * reader.u32(); texts > 0; texts -= 1) reader.text();
    this.#known = Sessions.read(reader);
  }
}

export const terms: Mutations = {
  /**
   * A leader steps down on an append with a stale term (nats-io/nats-server#5314). An old leader that was
   * paused or partitioned, and is still sending appends, can thus depose the new leader.
   */
  'yields-to-old-leaders': { parts: withCore(YieldsToOldLeaders) },
  /**
   * A candidate goes back to its old term when its previous leader contacts it (vesoft-inc/nebula#685). A
   * leader that was merely slow thus stays in charge, although an election for a later term has begun.
   */
  'returns-to-old-leaders': { parts: withCore(ReturnsToOldLeaders) },
  /**
   * A leader adopts the higher term of a heartbeat at once, but steps down only after the next write
   * (hashicorp/raft#695). If a write arrives in between, two leaders create entries with the same index and
   * term.
   */
  'leads-until-next-write': { parts: withCore(LeadsUntilNextWrite) },
  /**
   * A follower that installs a snapshot sets its current term to the term of the snapshot's last entry
   * (jgroups-extras/jgroups-raft#23). The follower's term can thus go backwards, and stays too low until new
   * entries arrive.
   */
  'takes-the-term-of-a-snapshot': { parts: withCore(TakesTermOfSnapshot) },
  /**
   * A leader ignores responses with a higher term, as if they were stale (uwplse/verdi-raft#29). If a
   * follower has a higher term from a lost election, the follower rejects every request, but the leader never
   * steps down.
   */
  'ignores-responses-of-later-terms': {
    parts: rewriteIncoming((message, { status }) => {
      const { kind, term } = message;
      const isResponse =
        kind === 'append-ack' ||
        kind === 'append-reject' ||
        kind === 'heartbeat-ack' ||
        kind === 'snapshot-ack' ||
        kind === 'stale';
      return isResponse && status.role === 'leader' && term > status.term ? null : message;
    }),
  },
  /**
   * After a restart from persisted state, the only voter of a cluster stays a candidate forever
   * (async-raft/async-raft#29).
   */
  'stays-candidate-alone': {
    parts: overrideRules(({ recovered, rules }) => ({
      countVotes: (configuration, voteOf) => {
        const isAlone = configuration.voters.length === 1 && configuration.outgoing.length === 0;
        return isAlone && recovered.hardState.term > 0 ? 'pending' : rules.countVotes(configuration, voteOf);
      },
    })),
  },
  /**
   * If a learner is down while a leader is elected, that leader never replicates to the learner
   * (sofastack/sofa-jraft#385). The learner therefore does not catch up after restarting.
   */
  'misses-absent-learners': { parts: withCore(MissesAbsentLearners) },
  /**
   * The cached result of a failed compare-and-set is returned as a success (cockroachdb/cockroach#1506).
   * Triggered when the first response is lost and the client retries.
   */
  'repeats-refusals-as-successes': { parts: () => ({ createRegisters: () => new RepeatsAsSuccess() }) },
};
