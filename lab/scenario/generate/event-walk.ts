/**
 * A random walk over the protocol's events. The names `caller` and `callee` stand for the two nodes of the RPC that
 * showed the latest event. If an event does not come, they keep their nodes, so the next fault still has a target.
 */
import type { Random } from '@raft-lab/workloads';
import type { EventName } from '../event-names.ts';
import type { EpisodeWriter } from './episode-writer.ts';

type Rpc = 'RequestVote' | 'AppendEntries' | 'InstallSnapshot';

/** An event that is listed twice is chosen twice as often. */
export const election: readonly EventName[] = ['campaigns', 'votes', 'votes', 'is-elected', 'is-elected'];
export const replication: readonly EventName[] = ['appends', 'acknowledges', 'commits'];
export const repair: readonly EventName[] = ['rejects', 'rejects', 'steps-down'];
export const install: readonly EventName[] = ['sends-snapshot', 'installs-snapshot'];

/** The message that shows each event, and the events that tend to follow it. */
const events: Readonly<Record<EventName, readonly [Rpc, 'request' | 'response', readonly EventName[]]>> = {
  campaigns: ['RequestVote', 'request', ['votes', 'is-elected']],
  votes: ['RequestVote', 'response', ['is-elected']],
  'is-elected': ['AppendEntries', 'request', [...replication, 'rejects']],
  'steps-down': ['AppendEntries', 'response', replication],
  appends: ['AppendEntries', 'request', replication],
  'appends-configuration': ['AppendEntries', 'request', [...replication, 'appends-configuration']],
  acknowledges: ['AppendEntries', 'response', replication],
  rejects: ['AppendEntries', 'response', [...replication, 'sends-snapshot']],
  commits: ['AppendEntries', 'request', replication],
  'sends-snapshot': ['InstallSnapshot', 'request', ['installs-snapshot']],
  'installs-snapshot': ['InstallSnapshot', 'response', replication],
};

export function waitFor(event: EventName, timeouts = election.includes(event) ? 2.5 : 0.5): string {
  return `wait ${event} within ${timeouts} timeouts`;
}

/** When a fault ends: after this many further events, or at one of these. */
export type Lifetime = number | readonly EventName[];

export class EventWalk {
  readonly episode: EpisodeWriter;
  readonly random: Random;
  /** The events that the lines so far will probably cause. A wait for any other wastes time. */
  likely = replication;
  /** The RPC of the latest event. */
  rpc: Rpc = 'AppendEntries';
  /** The node that did it. */
  sender = 'caller';
  /** The faults that end by themselves, by the line that ends them. */
  readonly #lifetimes = new Map<string, Lifetime>();

  constructor(episode: EpisodeWriter) {
    this.episode = episode;
    this.random = episode.random;
    episode.add('let caller = leader', 'let callee = follower except leader');
  }

  get isPartitioned(): boolean {
    return this.episode.active.length > 0;
  }

  /** Waits for the event, and ends the faults that are due. Its message is still on its way for the next line. */
  reach(event: EventName, timeouts?: number): void {
    const [rpc, message, following] = events[event];
    const [from, to] = message === 'request' ? ['caller', 'callee'] : ['callee', 'caller'];
    this.episode.add(waitFor(event, timeouts), `let ${from} = sender`, `let ${to} = receiver`);
    this.rpc = rpc;
    this.sender = from;
    this.likely = following;
    for (const [ending, lifetime] of this.#lifetimes) {
      if (typeof lifetime === 'number') this.#lifetimes.set(ending, lifetime - 1);
      if (typeof lifetime === 'number' ? lifetime > 1 : !lifetime.includes(event)) continue;
      this.#lifetimes.delete(ending);
      this.episode.add(ending);
    }
  }

  endAfter(ending: string, lifetime: Lifetime): void {
    this.#lifetimes.set(ending, lifetime);
  }

  /** A partition mostly replaces the previous one. Otherwise, there would soon be no majority. */
  partition(line: string, replaceChance = 0.85): void {
    const { episode, random } = this;
    if (random.chance(replaceChance)) this.heal();
    const endedBy = episode.begin(line);
    episode.track({ target: endedBy, endedBy, absent: 1 });
  }

  /** Ends the partitions. Held messages stay, so that they can outlive their term. */
  heal(): void {
    if (this.isPartitioned) this.likely = repair;
    this.episode.end(this.episode.active);
  }

  /** Ends the faults whose events have not come. The partitions stay until the quiet phase has chosen its nodes. */
  finish(): void {
    this.episode.add(...this.#lifetimes.keys());
    // Without `try`, a cluster that does not converge ends the episode. It would only stall in every later round.
    this.episode.lines.push(`quiet ${this.random.pick(['majority', 'all'])}`);
    this.episode.untrack(this.episode.active);
  }

  write(): void {
    this.episode.add(`send ${this.random.pick([1, 1, 2, 3])} writes to caller`);
  }
}
