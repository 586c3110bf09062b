/** Mutants based on public bug reports about recovery after a restart. */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Entry, HardState } from '@raft-lab/node/core/entry.ts';
import { isVoter, members, votersOnly } from '@raft-lab/node/core/configuration.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import { countVotes } from '@raft-lab/node/core/election.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { Candidate, RaftOptions, RecoveredState } from '@raft-lab/node/core/state.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { withCore } from '@raft-lab/node/mutants/interceptors.ts';
import { ExtensibleRaft } from './extensible-raft.ts';

class CampaignsWithoutSaving extends ExtensibleRaft {
  /** The term and the vote on disk. */
  #saved: HardState = this.state.saved;

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const { append } = effects;
    if (append?.hardState == null) return effects;
    const { id, log } = this.state;
    const { votedFor, commit } = append.hardState;
    if (votedFor !== id) this.#saved = append.hardState;
    // Keep the term on disk at least as high as the term of the last entry.
    else if (log.last.term > this.#saved.term) this.#saved = { term: log.last.term, votedFor: null, commit };
    return { ...effects, append: { ...append, hardState: { ...this.#saved, commit } } };
  }
}

class BeginsAlone extends Raft {
  readonly #cluster: { isOne: boolean };

  constructor(options: RaftOptions) {
    const { id, rules, recovered } = options;
    const cluster = { isOne: addsVoter(recovered) };
    const self = votersOnly([id]);
    super({
      ...options,
      rules: {
        ...rules,
        countVotes: (all, voteOf) => rules.countVotes(cluster.isOne ? self : all, voteOf),
        replicatedIndex: (all, valueOf) => rules.replicatedIndex(cluster.isOne ? self : all, valueOf),
      },
    });
    this.#cluster = cluster;
  }

  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    const { leader, id } = this.status;
    if (leader !== null && leader !== id) this.#cluster.isOne = false;
  }
}

function addsVoter({ entries, configuration }: RecoveredState): boolean {
  return entries.some(
    ({ payload }) =>
      payload.kind === 'configuration' &&
      payload.configuration.voters.some((node) => !configuration.voters.includes(node)),
  );
}

class WaitsForWriteToReplay extends Raft {
  /**
   * The last log index that was recovered from disk. This mutant delays applying the recovered entries, and
   * sets this field to 0 once it applies them.
   */
  #recovered: LogIndex;
  #waiting: readonly Entry[] = [];

  constructor(options: RaftOptions) {
    super(options);
    this.#recovered = options.recovered.entries.at(-1)?.index ?? 0;
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const apply = [...this.#waiting, ...effects.apply];
    const isWritten = apply.some(({ index, payload }) => index > this.#recovered && payload.kind !== 'no-op');
    const waits = this.#recovered > 0 && this.status.voters.length === 1 && !isWritten;
    this.#waiting = waits ? apply : [];
    if (!waits) this.#recovered = 0;
    return { ...effects, apply: waits ? [] : apply };
  }
}

class ResumesLeadership extends ExtensibleRaft {
  constructor(options: RaftOptions) {
    super(options);
    const { state } = this;
    const { term, votedFor } = options.recovered.hardState;
    const hasLed = votedFor === state.id && term > 0 && state.log.last.term === term;
    if (!hasLed || !isVoter(state.configuration, state.id)) return;
    const votes = new Map(members(state.configuration).map((node) => [node, true]));
    const elected: Candidate = { kind: 'candidate', votes };
    state.role = elected;
    countVotes(state, elected);
  }

  override step(input: Input, nowMs?: number): void {
    super.step(this.#withinLog(input), nowMs);
    const { state } = this;
    // After a restart, this mutant treats a vote for itself as proof that it was the leader. A candidate that
    // lost must therefore overwrite its vote with the winner's name, or it too would resume as leader.
    if (state.role.kind === 'follower' && state.leader !== null && state.votedFor === state.id) {
      state.votedFor = state.leader;
    }
  }

  /**
   * Caps acknowledged indexes at the end of the log, since followers may have entries that this node lost in
   * the restart.
   */
  #withinLog(input: Input): Input {
    const { log, role } = this.state;
    if (input.kind !== 'message' || role.kind !== 'leader') return input;
    const { message } = input;
    if (message.kind !== 'append-ack' && message.kind !== 'heartbeat-ack') return input;
    return { ...input, message: { ...message, matched: Math.min(message.matched, log.lastIndex) } };
  }
}

export const restarts: Mutations = {
  /**
   * A candidate does not persist its new term and its own vote (wenweihu86/raft-java#57). After a restart, it
   * votes again for another candidate of that term.
   */
  'campaigns-without-saving': { parts: withCore(CampaignsWithoutSaving) },
  /**
   * If a restarting node finds a log entry that adds a voter, it assumes that it is the only voter until a
   * leader contacts it (nats-io/nats-server#7850). If it restarts while partitioned, it elects itself.
   */
  'begins-alone': { parts: withCore(BeginsAlone) },
  /**
   * After a restart, the only voter of a cluster does not apply its log until the next write
   * (databendlabs/openraft#1246). The bug shows when the first request after the restart is a read.
   */
  'waits-for-a-write-to-replay': { parts: withCore(WaitsForWriteToReplay) },
  /** A restarted leader resumes leadership without an election (databendlabs/openraft#1771). */
  'resumes-leadership': { parts: withCore(ResumesLeadership) },
};
