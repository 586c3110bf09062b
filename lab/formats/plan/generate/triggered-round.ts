/** Generates a round of triggered steps, as a random walk over the protocol's events. */
import type { Random } from '@raft-lab/workloads';
import { faultTraits, type EventName, type Fault, type Step } from '../plan.ts';
import { isolate } from './triggered-actions.ts';
import { actions, rpcActions, type Action, type Exchange, type Move } from './triggered-actions.ts';

type RoundStep = Omit<Step, 'id' | 'afterMs'>;

interface RoundOptions {
  readonly electionTimeoutMs: number;
  /** How long the leader must last in the quiet phase that ends the round. */
  readonly stableMs: number;
  readonly isAllowed: (fault: Fault) => boolean;
}

/** With the writes between them, these moves make about 16 steps. */
const movesPerRound = [1, 11] as const;
/** Enough tries to find a move even if only the rarest kind of fault is allowed. */
const triesMax = 2_000;

/** Hardly any round is shorter than this many election timeouts. */
export const roundTimeoutsMin = 3;

const request = (of: Exchange['of']): Exchange => ({ of, caller: 'event:node', callee: 'event:peer' });
const response = (of: Exchange['of']): Exchange => ({ of, caller: 'event:peer', callee: 'event:node' });

const election: readonly EventName[] = ['campaigns', 'votes', 'votes', 'is-elected', 'is-elected'];
const replication: readonly EventName[] = ['appends', 'acknowledges', 'commits'];
const repair: readonly EventName[] = ['rejects', 'rejects', 'steps-down'];
const repairAfterElection: readonly EventName[] = ['rejects'];
/** A random fault would seldom hit the messages of these events. */
const rareMessages: readonly EventName[] = [
  'campaigns',
  'votes',
  'rejects',
  'sends-snapshot',
  'installs-snapshot',
];
const compaction: Fault = { kind: 'snapshot', target: 'leader' };

/** Each event's RPC, and the events that tend to follow it. Waiting for an unlikely event wastes the run's time. */
const events: Readonly<Record<EventName, readonly [Exchange, readonly EventName[]]>> = {
  campaigns: [request('RequestVote'), ['votes', 'is-elected']],
  votes: [response('RequestVote'), ['is-elected']],
  'is-elected': [request('AppendEntries'), [...replication, 'rejects']],
  'steps-down': [response('AppendEntries'), replication],
  appends: [request('AppendEntries'), replication],
  'appends-configuration': [request('AppendEntries'), [...replication, 'appends-configuration']],
  acknowledges: [response('AppendEntries'), replication],
  rejects: [response('AppendEntries'), [...replication, 'sends-snapshot']],
  commits: [request('AppendEntries'), replication],
  'sends-snapshot': [request('InstallSnapshot'), ['installs-snapshot']],
  'installs-snapshot': [response('InstallSnapshot'), replication],
};

export function generateRound(random: Random, options: RoundOptions): RoundStep[] {
  const round = new Round(random, options);
  for (let left = random.int(...movesPerRound); left > 0; left -= 1) round.addMove();
  return round.finish();
}

class Round {
  readonly #random: Random;
  readonly #options: RoundOptions;
  readonly #steps: RoundStep[] = [];
  /** Each round has its own actions and chances (swarm testing), because one action can undo the work of another. */
  readonly #actions: readonly Action[];
  readonly #chances: Readonly<Record<'heal' | 'write' | 'rejoin' | 'aim', number>>;
  /** The events that the steps so far will probably cause. */
  #likely = replication;
  #isPartitioned = false;

  constructor(random: Random, options: RoundOptions) {
    this.#random = random;
    this.#options = options;
    this.#actions = random.sample(actions, random.int(5, 14));
    this.#chances = {
      heal: random.pick([0.7, 1]),
      write: random.pick([0, 0.2, 0.7]),
      rejoin: random.pick([0, 0.3, 0.7]),
      aim: random.pick([0.3, 0.7, 1]),
    };
  }

  addMove(): void {
    const [random, chances] = [this.#random, this.#chances];
    if (this.#isPartitioned && random.chance(chances.rejoin)) this.#rejoin();
    this.#actOn(random.pick(this.#likely));
  }

  finish(): RoundStep[] {
    const random = this.#random;
    // Writes and elections hide a failed repair, so many rounds end with a repair.
    if (random.chance(0.7)) {
      if (!this.#isPartitioned)
        this.#add({ withinMs: 0 }, { fault: isolate('minority', 'black-hole'), timeouts: 3 });
      this.#rejoin();
      this.#actOn(random.pick(this.#likely));
    }
    if (random.chance(0.5)) this.#add({ withinMs: this.#ms(0.5) }, { fault: compaction });
    const withinMs = this.#ms(this.#steps.length === 0 ? roundTimeoutsMin : random.pick([0.1, 0.5]));
    const fault = {
      kind: 'quiet',
      target: random.pick(['majority', 'all'] as const),
      stableMs: this.#options.stableMs,
    } as const;
    return [...this.#steps, { on: { withinMs }, fault, forMs: 1 }];
  }

  #actOn(event: EventName): void {
    const [random, chances] = [this.#random, this.#chances];
    const [exchange, following] = events[event];
    const isAimed = rareMessages.includes(event) && random.chance(chances.aim);
    const move =
      this.#choose(isAimed ? rpcActions : this.#actions, exchange) ?? this.#choose(actions, exchange);
    if (move === undefined) return;
    // Replication needs a write. Before an election, a write leaves the old leader with uncommitted entries.
    if (replication.includes(event) || random.chance(chances.write)) this.#write({ withinMs: 0 });
    const { kind } = move.fault;
    // A partition mostly replaces the previous one. Otherwise, there would soon be no majority.
    const heals = random.chance(kind === 'partition' ? chances.heal : 0.1);
    const withinMs = this.#ms(election.includes(event) || this.#likely === repairAfterElection ? 2.5 : 0.5);
    if (kind === 'membership') this.#likely = ['appends-configuration'];
    else if (move.deposes === true) this.#likely = election;
    else this.#likely = heals && this.#isPartitioned ? repair : following;
    this.#add({ events: [event], withinMs, ...(heals && { heals }) }, move);
  }

  /**
   * Lets the majority commit entries before the other nodes return. Those nodes then need a snapshot, or meet a new
   * leader that must find the end of their logs.
   */
  #rejoin(): void {
    const random = this.#random;
    this.#write(
      this.#likely === election ? { events: ['is-elected'], withinMs: this.#ms(2) } : { withinMs: 0 },
    );
    // After a whole election timeout, they may return with a higher term.
    const on: Step['on'] = {
      ...(random.chance(0.6) && { events: ['commits'] }),
      withinMs: this.#ms(1),
      heals: true,
    };
    if (random.chance(0.5)) {
      this.#add(on, { fault: compaction });
      this.#likely = ['sends-snapshot', 'installs-snapshot'];
    } else {
      this.#add(on, { fault: isolate('leader', 'black-hole'), until: ['is-elected'], timeouts: 3 });
      this.#likely = repairAfterElection;
    }
    this.#isPartitioned = false;
  }

  #write(on: NonNullable<Step['on']>): void {
    this.#add(on, {
      fault: { kind: 'burst', target: 'leader', of: 'write', count: this.#random.pick([1, 1, 2, 3]) },
    });
  }

  #add(on: NonNullable<Step['on']>, { fault, until, timeouts = 0 }: Move): void {
    if (!this.#options.isAllowed(fault)) return;
    const forMs = Math.min(this.#ms(timeouts), faultTraits[fault.kind].forMsMax ?? Infinity);
    this.#steps.push({ on, fault, ...(until && { until }), forMs });
    this.#isPartitioned = fault.kind === 'partition' || (this.#isPartitioned && on.heals !== true);
  }

  #choose(among: readonly Action[], exchange: Exchange): Move | undefined {
    for (let tries = 0; tries < triesMax; tries += 1) {
      const move = this.#random.pick(among)(this.#random, exchange);
      if (this.#options.isAllowed(move.fault)) return move;
    }
    return undefined;
  }

  #ms(timeouts: number): number {
    return Math.max(1, Math.round(timeouts * this.#options.electionTimeoutMs));
  }
}
