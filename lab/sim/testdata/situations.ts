/**
 * Mutants that misbehave in only one rare situation. Each is listed under the name of the test case that
 * detects it. The file also has one correct node that could easily be mistaken for a faulty one.
 */
import type { Effects, Input, RequestId } from '@raft-lab/node/core/effects.ts';
import type { NodeId } from '@raft-lab/node/core/ids.ts';
import type { Outgoing } from '@raft-lab/node/core/messages.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions } from '@raft-lab/node/core/state.ts';
import type { Mutant, Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { withCore, withMessages } from '@raft-lab/node/mutants/interceptors.ts';
import { ExtensibleRaft } from './bug-reports/extensible-raft.ts';

const leaseMs = 250;
const longestStepMs = 20;

/**
 * A faulty leader that serves lease reads, but times the lease with a clock that stops while its process is
 * paused.
 */
class Sleeps extends Raft {
  #beforeMs = 0;
  #awakeMs = 0;

  constructor(options: RaftOptions) {
    super({ ...options, leaseMs });
  }

  override step(input: Input, nowMs = 0): void {
    this.#awakeMs += Math.min(nowMs - this.#beforeMs, longestStepMs);
    this.#beforeMs = nowMs;
    super.step(input, this.#awakeMs);
  }
}

/** A faulty leader that counts heartbeat responses from learners as responses from voters. */
class CountsLearnerHeartbeats extends Raft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    const { id, role, voters, learners } = this.status;
    if (input.kind !== 'message' || input.message.kind !== 'heartbeat-ack' || role !== 'leader') return;
    const [voter] = voters.filter((each) => each !== id);
    if (learners.includes(input.from) && voter !== undefined) super.step({ ...input, from: voter }, nowMs);
  }
}

/** A faulty node that drops any read that arrives while another read is pending. */
class ReadsOneAtATime extends Raft {
  #open: RequestId | undefined;

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'read') {
      if (this.#open !== undefined) return;
      this.#open = input.request;
    }
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const ended = [...effects.reads, ...effects.refused.map(({ request }) => request)];
    if (this.#open !== undefined && ended.includes(this.#open)) this.#open = undefined;
    return effects;
  }
}

/**
 * A faulty node that makes itself the only voter if it starts with an empty configuration, instead of waiting
 * to be added.
 */
class BootstrapsItself extends Raft {
  constructor(options: RaftOptions) {
    const { id, recovered } = options;
    const { configuration } = recovered;
    const alone = {
      ...configuration,
      voters: configuration.voters.length === 0 ? [id] : configuration.voters,
    };
    super({ ...options, recovered: { ...recovered, configuration: alone } });
  }
}

/** A faulty node that resets its election timer on every vote request, even one that it rejects. */
class WaitsForCandidates extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind === 'message' && input.message.kind === 'vote-request') this.state.electionElapsed = 0;
  }
}

/** A faulty node that clears its vote whenever it becomes a follower, even within the same term. */
class ClearsVoteAsFollower extends ExtensibleRaft {
  override step(input: Input, nowMs?: number): void {
    const { role, term } = this.state;
    super.step(input, nowMs);
    const { state } = this;
    if (state.role !== role && state.role.kind === 'follower' && state.term === term) state.votedFor = null;
  }
}

/**
 * A faulty candidate that sends 0 as its last log term when its log is fully compacted. It should send the
 * term of its snapshot.
 */
class IgnoresSnapshotTerm extends ExtensibleRaft {
  override takeEffects(): Effects {
    return withMessages(super.takeEffects(), ({ to, message }) => ({
      to,
      message:
        message.kind === 'vote-request' && message.last.index === this.state.log.base.index
          ? { ...message, last: { ...message.last, term: 0 } }
          : message,
    }));
  }
}

/** A faulty leader that holds new entries back until its next heartbeat, instead of sending them at once. */
class SendsWithHeartbeats extends Raft {
  #waiting: Effects['send'] = [];

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const { send } = effects;
    const isAppend = ({ message }: Effects['send'][number]): boolean => message.kind === 'append';
    if (!send.some(({ message }) => message.kind === 'heartbeat')) {
      this.#waiting = [...this.#waiting, ...send.filter(isAppend)];
      return { ...effects, send: send.filter((each) => !isAppend(each)) };
    }
    const waiting = this.#waiting;
    this.#waiting = [];
    return { ...effects, send: [...waiting, ...send] };
  }
}

/**
 * A faulty leader that sends only one entry per append, and waits for the next heartbeat before it sends
 * more.
 */
class SendsOneEntry extends SendsWithHeartbeats {
  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const send = effects.send.map(({ to, message }) => ({
      to,
      message: message.kind === 'append' ? { ...message, entries: message.entries.slice(0, 1) } : message,
    }));
    return { ...effects, send };
  }
}

/** A faulty node that picks a random election timeout once, and reuses it for all elections. */
class ReusesElectionTimeout extends Raft {
  constructor(options: RaftOptions) {
    const value = options.random();
    super({ ...options, random: () => value });
  }
}

/**
 * How long the node waits for the response to a vote request. The value is longer than any election timeout.
 * It is also just short of a whole number of ticks, so that every wait lasts the same number of ticks.
 */
const voteTimeoutMs = 690;

/**
 * A correct node that has at most one vote request in flight per peer. It sends the next request only after
 * the previous one got a response or timed out.
 */
class OneVoteRequestAtATime extends Raft {
  #nowMs = 0;
  readonly #next = new Map<NodeId, Outgoing>();
  readonly #freeAtMs = new Map<NodeId, number>();

  override step(input: Input, nowMs = this.#nowMs): void {
    this.#nowMs = nowMs;
    if (input.kind === 'message' && input.message.kind === 'vote' && !input.message.pre)
      this.#freeAtMs.delete(input.from);
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = withMessages(super.takeEffects(), (outgoing) => {
      if (outgoing.message.kind !== 'vote-request' || outgoing.message.pre) return outgoing;
      this.#next.set(outgoing.to, outgoing);
      return null;
    });
    // Wait until the node's own vote is on disk before requesting votes.
    if (effects.append !== null) return effects;
    const due = [...this.#next.values()].filter(({ to }) => (this.#freeAtMs.get(to) ?? 0) <= this.#nowMs);
    for (const { to } of due) {
      this.#next.delete(to);
      this.#freeAtMs.set(to, this.#nowMs + voteTimeoutMs);
    }
    return { ...effects, send: [...effects.send, ...due] };
  }
}

export const oneVoteRequestAtATime: Mutant = {
  name: 'one-vote-request-at-a-time',
  parts: withCore(OneVoteRequestAtATime),
};

export const situations: Mutations = {
  'time-outs-drawn-anew': { parts: withCore(ReusesElectionTimeout) },
  'hopeless-candidate-keeps-nobody-quiet': { parts: withCore(WaitsForCandidates) },
  'sleeper-reads-nothing-old': { parts: withCore(Sleeps) },
  'learners-confirm-nothing': { parts: withCore(CountsLearnerHeartbeats) },
  'later-reads-wait-for-themselves': { parts: withCore(ReadsOneAtATime) },
  'own-vote-remembered-under-a-leader': { parts: withCore(ClearsVoteAsFollower) },
  'snapshot-told-in-elections': { parts: withCore(IgnoresSnapshotTerm) },
  'writes-need-no-heartbeat': { parts: withCore(SendsWithHeartbeats) },
  'laggard-caught-up-at-once': { parts: withCore(SendsOneEntry) },
  'waits-to-be-added': { parts: withCore(BootstrapsItself) },
};
