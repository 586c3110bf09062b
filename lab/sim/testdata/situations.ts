/** Wrong nodes that are right in every situation but one, and a right node that looks like one of them. */
import type { Effects, Input, RequestId } from '@raft-lab/node/core/effects.ts';
import type { NodeId } from '@raft-lab/node/core/ids.ts';
import type { Outgoing } from '@raft-lab/node/core/messages.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions } from '@raft-lab/node/core/state.ts';
import type { Mutant, Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { withCore, withMessages } from '@raft-lab/node/mutants/wrong-core.ts';
import { OpenRaft } from './bug-reports/open-raft.ts';

const leaseMs = 250;
const longestStepMs = 20;

/** Reads by a lease, and measures it by a clock that stands still while the node does. */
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

/** Takes the answers of learners to its heartbeats for those of voters. */
class AsksLearners extends Raft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    const { id, role, voters, learners } = this.status;
    if (input.kind !== 'message' || input.message.kind !== 'heartbeat-ack' || role !== 'leader') return;
    const [voter] = voters.filter((each) => each !== id);
    if (learners.includes(input.from) && voter !== undefined) super.step({ ...input, from: voter }, nowMs);
  }
}

/** Forgets a read that comes while another one waits. */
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

/** Takes itself for the only voter if it is told of none. */
class BeginsByItself extends Raft {
  constructor(options: RaftOptions) {
    const { id, recovered } = options;
    const { configuration } = recovered;
    const alone = { ...configuration, voters: configuration.voters.length === 0 ? [id] : configuration.voters };
    super({ ...options, recovered: { ...recovered, configuration: alone } });
  }
}

/** Waits anew for a leader whenever somebody asks for its vote, also if it gives none. */
class WaitsForCandidates extends OpenRaft {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind === 'message' && input.message.kind === 'vote-request') this.state.electionElapsed = 0;
  }
}

/** Begins with no vote whenever it becomes a follower, as if each time were a new term. */
class VotesAfresh extends OpenRaft {
  override step(input: Input, nowMs?: number): void {
    const { role, term } = this.state;
    super.step(input, nowMs);
    const { state } = this;
    if (state.role !== role && state.role.kind === 'follower' && state.term === term) state.votedFor = null;
  }
}

/** Looks up the term of its last entry among its entries only, and not in the snapshot that they follow on. */
class LooksAtEntriesOnly extends OpenRaft {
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

/** Sends entries only together with a heartbeat. */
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

/** Sends one entry at a time, and the next one with the next heartbeat. */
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

/** Has one time-out for all its elections. */
class DrawsOnce extends Raft {
  constructor(options: RaftOptions) {
    const drawn = options.random();
    super({ ...options, random: () => drawn });
  }
}

/** Longer than each election time-out, and just short of a tick, so that all waits are equally long. */
const answerMs = 690;

/** A right node with one request for a vote under way to each peer: the next waits for the answer, for a while. */
class AsksOneAtATime extends Raft {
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
    // The node's own vote is on its disk before it asks.
    if (effects.append !== null) return effects;
    const due = [...this.#next.values()].filter(({ to }) => (this.#freeAtMs.get(to) ?? 0) <= this.#nowMs);
    for (const { to } of due) {
      this.#next.delete(to);
      this.#freeAtMs.set(to, this.#nowMs + answerMs);
    }
    return { ...effects, send: [...effects.send, ...due] };
  }
}

export const asksOneAtATime: Mutant = { name: 'asks-one-at-a-time', parts: withCore(AsksOneAtATime) };

export const situations: Mutations = {
  'time-outs-drawn-anew': { parts: withCore(DrawsOnce) },
  'hopeless-candidate-keeps-nobody-quiet': { parts: withCore(WaitsForCandidates) },
  'sleeper-reads-nothing-old': { parts: withCore(Sleeps) },
  'learners-confirm-nothing': { parts: withCore(AsksLearners) },
  'later-reads-wait-for-themselves': { parts: withCore(ReadsOneAtATime) },
  'own-vote-remembered-under-a-leader': { parts: withCore(VotesAfresh) },
  'snapshot-told-in-elections': { parts: withCore(LooksAtEntriesOnly) },
  'writes-need-no-heartbeat': { parts: withCore(SendsWithHeartbeats) },
  'laggard-caught-up-at-once': { parts: withCore(SendsOneEntry) },
  'waits-to-be-added': { parts: withCore(BeginsByItself) },
};
