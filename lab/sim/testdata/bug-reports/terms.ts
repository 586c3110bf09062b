/** Wrong nodes after public bug reports: they mistake terms, or those who were away. */
import type { Input } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { NodeId, Term } from '@raft-lab/node/core/ids.ts';
import { becomeFollower } from '@raft-lab/node/core/roles.ts';
import { ByteReader } from '@raft-lab/node/encoding/bytes.ts';
import type { AppliedCommand } from '@raft-lab/node/registers/registers.ts';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import { Sessions } from '@raft-lab/node/registers/sessions.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { follows, hears, withCore } from '@raft-lab/node/mutants/wrong-core.ts';
import { OpenRaft } from './open-raft.ts';

/** Leads no more when another leader's append arrives, even if that one's term is over. */
class YieldsToOldLeaders extends OpenRaft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind !== 'message' || this.state.role.kind !== 'leader') return;
    const { message } = input;
    const isAppend = message.kind === 'append' || message.kind === 'heartbeat';
    if (isAppend && message.term < this.state.term) becomeFollower(this.state, this.state.term, null);
  }
}

/** A candidate that hears a leader of an earlier term is its follower again, in that term. */
class ReturnsToOldLeaders extends OpenRaft {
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

/** Takes the term of a later leader's heartbeat at once, and notices that it leads no more after the next write. */
class LeadsUntilNextWrite extends OpenRaft {
  override step(input: Input, nowMs?: number): void {
    const { state } = this;
    const message = input.kind === 'message' ? input.message : null;
    const isBeat = message?.kind === 'heartbeat' || (message?.kind === 'append' && message.entries.length === 0);
    if (isBeat && state.role.kind === 'leader' && message.term > state.term) state.term = message.term;
    else super.step(input, nowMs);
  }
}

class TakesTermOfSnapshot extends OpenRaft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind === 'snapshot-stored' && this.state.restore === input.snapshot)
      this.state.term = input.snapshot.base.term;
  }
}

/** Begins to send to learners when it is elected, and never to those that are not there then. */
class MissesAbsentLearners extends OpenRaft {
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

/** Answers a compare-and-set that is sent again as if it had swapped, although it had not. */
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
   * A leader steps down when an append of an earlier term arrives.
   * Report: nats-io/nats-server#5314.
   * Shows when a deposed leader that was paused or cut off goes on sending: the new one leads no more.
   */
  'yields-to-old-leaders': { parts: withCore(YieldsToOldLeaders) },
  /**
   * A candidate goes back to the term of a leader that it followed before.
   * Report: vesoft-inc/nebula#685.
   * Shows when a leader is late, and not gone: two terms go on side by side.
   */
  'returns-to-old-leaders': { parts: withCore(ReturnsToOldLeaders) },
  /**
   * A leader takes the later term of a heartbeat at once, and leaves its role only after the next write.
   * Report: hashicorp/raft#695.
   * Shows when a write comes in between: two leaders have made an entry of one term, at the same place.
   */
  'leads-until-next-write': { parts: withCore(LeadsUntilNextWrite) },
  /**
   * A follower that installs a snapshot takes the term of its last entry for the current one.
   * Report: jgroups-extras/jgroups-raft#23.
   * Shows when no entry follows: the node is in an earlier term than it has told others.
   */
  'takes-the-term-of-a-snapshot': { parts: withCore(TakesTermOfSnapshot) },
  /**
   * A leader ignores answers of a later term, as if they were of an earlier one.
   * Report: uwplse/verdi-raft#29.
   * Shows when a follower is in a later term whose election came to nothing: the leader leads on, and
   * this follower refuses all that it sends.
   */
  'ignores-answers-of-later-terms': {
    parts: hears((message, { status }) => {
      const { kind, term } = message;
      const isAnswer =
        kind === 'append-ack' ||
        kind === 'append-reject' ||
        kind === 'heartbeat-ack' ||
        kind === 'snapshot-ack' ||
        kind === 'stale';
      return isAnswer && status.role === 'leader' && term > status.term ? null : message;
    }),
  },
  /**
   * An only voter that is started again with its state stays a candidate.
   * Report: async-raft/async-raft#29.
   * Shows when a cluster of one voter is started again: it never has a leader.
   */
  'stays-candidate-alone': {
    parts: follows(({ recovered, rules }) => ({
      countVotes: (configuration, voteOf) => {
        const isAlone = configuration.voters.length === 1 && configuration.outgoing.length === 0;
        return isAlone && recovered.hardState.term > 0 ? 'pending' : rules.countVotes(configuration, voteOf);
      },
    })),
  },
  /**
   * A leader never sends anything to a learner that was not there when it was elected.
   * Report: sofastack/sofa-jraft#385.
   * Shows when a learner is down during an election and comes back: it stays behind.
   */
  'misses-absent-learners': { parts: withCore(MissesAbsentLearners) },
  /**
   * The remembered answer of a compare-and-set that failed is given as a success.
   * Report: cockroachdb/cockroach#1506.
   * Shows when the first answer, "not swapped", is lost and the client sends the request again.
   */
  'repeats-refusals-as-successes': { parts: () => ({ createRegisters: () => new RepeatsAsSuccess() }) },
};
