import type { Random } from '@raft-lab/workloads';
import { largestMinority } from '../node-ids.ts';
import { type EpisodeLimits, type Prerequisites, allows } from './limits.ts';
import type { Profile } from './profile.ts';

export interface UnhealedFault {
  readonly target: string;
  readonly endedBy: string;
  /** How many voters it takes from the majority. */
  readonly absent: number;
}

/**
 * Collects the lines of an episode, and estimates the state that they leave. The estimate only keeps an episode from
 * wasting its time: every line has `try`, and the checks decide from the history what the cluster owed.
 */
export class EpisodeWriter {
  readonly lines: string[] = [];
  readonly limits: EpisodeLimits;
  readonly profile: Profile;
  readonly random: Random;
  voters: number;
  spares = 0;
  learner: string | undefined;
  /** The node that was last hit or added. A bug would show there, so later moves return to it. */
  focus: string | undefined;
  readonly keys: string[] = [];
  #active: readonly UnhealedFault[] = [];
  #names = 0;
  #leader: string | undefined;

  constructor(limits: EpisodeLimits, profile: Profile, random: Random) {
    this.limits = limits;
    this.profile = profile;
    this.random = random;
    this.voters = profile.nodes;
  }

  /** Oldest first. */
  get active(): readonly UnhealedFault[] {
    return this.#active;
  }

  get hasMajority(): boolean {
    const byTarget = Map.groupBy(this.active, ({ target }) => target).values();
    const absent = byTarget.reduce((sum, faults) => sum + Math.max(...faults.map((each) => each.absent)), 0);
    return absent <= largestMinority(this.voters);
  }

  /** Whether a partition can cut off a voter and leave a majority. */
  get canSpareMinority(): boolean {
    return largestMinority(this.voters) > 0 && this.allows({ kinds: ['partition'] });
  }

  allows(move: Prerequisites): boolean {
    return allows(this.limits, this.profile.nodes, move);
  }

  add(...lines: readonly string[]): void {
    this.lines.push(...lines.map((line) => `try ${line}`));
  }

  sleep(timeouts: number): void {
    if (timeouts > 0) this.lines.push(`sleep ${timeouts} timeouts`);
  }

  /** Sleeps for a random part of this many round trips of the slowest link. */
  sleepRoundTrips(atMost: number): void {
    const [, latencyMs] = this.profile.latencyMs ?? [0, 0];
    const ms = this.random.int(0, 2 * latencyMs * atMost);
    if (ms > 0) this.lines.push(`sleep ${ms}ms`);
  }

  /** Gives a new name, such as `leader3`, to the nodes of a `let`. */
  name(selector: string): string {
    const name = this.#unique(/[a-z]+/.exec(selector)?.[0] ?? 'nodes');
    this.add(`let ${name} = ${selector}`);
    if (selector === 'leader') this.#leader = name;
    return name;
  }

  /** Whether this is the latest name that was given to a leader. */
  mayLead(name: string): boolean {
    return name === this.#leader;
  }

  /** Returns the node in focus, or another follower. Either may be down. */
  someNode(): string {
    if (this.focus !== undefined && this.random.chance(this.profile.repeatChance)) return this.focus;
    if (this.learner !== undefined && this.random.chance(1 / this.voters)) return this.learner;
    return this.name(this.voters > 1 ? 'follower except leader' : 'leader');
  }

  /** Returns the target for a fault. */
  target(): string {
    return this.random.chance(this.profile.leaderChance) ? this.name('leader') : this.someNode();
  }

  /** Begins a fault under a new label, and returns the line that ends it. */
  begin(line: string): string {
    const label = this.#unique('fault');
    this.add(`${line} as ${label}`);
    return `end ${label}`;
  }

  /** Counts a fault that has begun as active. */
  track(fault: UnhealedFault): void {
    this.#active = [...this.#active, fault];
  }

  /** Leaves it to the caller to end these faults. */
  untrack(faults: readonly UnhealedFault[]): void {
    this.#active = this.#active.filter((fault) => !faults.includes(fault));
  }

  inject(line: string, fault: UnhealedFault): void {
    this.add(line);
    this.track(fault);
  }

  end(faults: readonly UnhealedFault[]): void {
    const endings = new Set(faults.map(({ endedBy }) => endedBy));
    this.add(...endings);
    this.untrack(this.active.filter(({ endedBy }) => endings.has(endedBy)));
  }

  endAll(): void {
    if (this.active.length > 0) this.add('end');
    this.untrack(this.active);
  }

  /** Ends the oldest faults, so that the nodes which have missed the most must help to form the next majority. */
  restoreMajority(): void {
    while (!this.hasMajority) this.end(this.active.filter(({ absent }) => absent > 0).slice(0, 1));
  }

  /** No later write of this episode or of the workload, whose keys are `x0` and so on, hides the loss of this key. */
  newKey(): string {
    const key = `k${this.keys.length + 1}`;
    this.keys.push(key);
    return key;
  }

  /** Returns a new key for a write that will probably fail, so that later lines do not read it. */
  otherKey(): string {
    return this.#unique('key');
  }

  /** Reads the latest key, and does not wait. */
  readAt(nodes: string): void {
    const key = this.keys.at(-1);
    if (key !== undefined) this.add(`read ${key} at ${nodes}`);
  }

  /** Writes at the leader. Then every node, above all a deposed leader, gets the chance of a stale read. */
  writeAndRead(withinTimeouts: number): void {
    this.add(`write ${this.newKey()} within ${withinTimeouts} timeouts`);
    this.readAt('all');
  }

  #unique(stem: string): string {
    this.#names += 1;
    return `${stem}${this.#names}`;
  }
}
