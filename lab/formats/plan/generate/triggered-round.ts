/** Generates a round of triggered steps, as a random walk over the protocol's events. */
import type { Random } from '@raft-lab/workloads';
import { stallMsMax, type EventName, type Fault, type Step } from '../plan.ts';
import { actions, type Action, type Exchange, type Move } from './triggered-actions.ts';

type RoundStep = Omit<Step, 'id' | 'afterMs'>;

interface RoundOptions {
  readonly electionTimeoutMs: number;
  /** How long the leader must last in the quiet phase that ends the round. */
  readonly stableMs: number;
  readonly isAllowed: (fault: Fault) => boolean;
}

/** With the writes between them, these moves make about 16 steps. */
const movesPerRound = [3, 12] as const;
/** Enough tries to find a move even if only the rarest kind of fault is allowed. */
const triesMax = 2_000;

/** Hardly any round is shorter than this many election timeouts. */
export const roundTimeoutsMin = 3;

const request = (of: Exchange['of']): Exchange => ({ of, caller: 'event:node', callee: 'event:peer' });
const response = (of: Exchange['of']): Exchange => ({ of, caller: 'event:peer', callee: 'event:node' });

const election: readonly EventName[] = ['campaigns', 'votes', 'is-elected', 'is-elected'];
const replication: readonly EventName[] = ['appends', 'acknowledges', 'commits'];
const repair: readonly EventName[] = ['rejects', 'rejects', 'steps-down'];

/** Each event's RPC, and the events that tend to follow it. Waiting for an unlikely event wastes the run's time. */
const events: Readonly<Record<EventName, readonly [Exchange, readonly EventName[]]>> = {
  campaigns: [request('RequestVote'), ['votes', 'is-elected']],
  votes: [response('RequestVote'), ['is-elected']],
  'is-elected': [request('AppendEntries'), [...replication, 'rejects']],
  'steps-down': [response('AppendEntries'), replication],
  appends: [request('AppendEntries'), replication],
  'appends-configuration': [request('AppendEntries'), replication],
  acknowledges: [response('AppendEntries'), replication],
  rejects: [response('AppendEntries'), [...replication, 'sends-snapshot']],
  commits: [request('AppendEntries'), replication],
  'sends-snapshot': [request('InstallSnapshot'), ['installs-snapshot']],
  'installs-snapshot': [response('InstallSnapshot'), replication],
};

export function generateRound(
  random: Random,
  { electionTimeoutMs, stableMs, isAllowed }: RoundOptions,
): RoundStep[] {
  // A round uses only some actions (swarm testing), because one action can undo the work of another.
  const enabled = random.sample(actions, random.int(5, 14));
  const [healChance, writeChance] = [random.pick([0.7, 1]), random.pick([0.2, 0.7])];
  const rejoinChance = random.pick([0, 0.4, 0.9]);
  const ms = (timeouts: number): number => Math.max(1, Math.round(timeouts * electionTimeoutMs));
  const choose = (among: readonly Action[], exchange: Exchange): Move | undefined => {
    for (let tries = 0; tries < triesMax; tries += 1) {
      const move = random.pick(among)(random, exchange);
      if (isAllowed(move.fault)) return move;
    }
    return undefined;
  };
  const steps: RoundStep[] = [];
  const addRequest = (on: Step['on'], fault: Fault): void => {
    if (isAllowed(fault)) steps.push({ on, fault, forMs: 1 });
  };
  const write = (): Fault => ({
    kind: 'burst',
    target: 'leader',
    of: 'write',
    count: random.pick([1, 1, 2, 3]),
  });
  let likely = replication;
  let isCut = false;
  for (let left = random.int(...movesPerRound); left > 0; left -= 1) {
    if (isCut && random.chance(rejoinChance)) {
      // The majority commits entries, and may compact them, before the other nodes return and need repair.
      const compacts = random.chance(0.6);
      addRequest(
        likely === election ? { events: ['is-elected'], withinMs: ms(2) } : { withinMs: 0 },
        write(),
      );
      addRequest(
        { events: ['commits'], withinMs: ms(0.5), heals: true },
        compacts ? { kind: 'snapshot', target: 'all' } : write(),
      );
      likely = compacts ? ['sends-snapshot', 'installs-snapshot'] : ['rejects'];
      isCut = false;
    }
    const event = random.pick(likely);
    const [exchange, following] = events[event];
    const move = choose(enabled, exchange) ?? choose(actions, exchange);
    if (move === undefined) break;
    // Replication needs a write. Before an election, a write leaves the old leader with uncommitted entries.
    if (replication.includes(event) || random.chance(writeChance)) addRequest({ withinMs: 0 }, write());
    const { fault, until, timeouts = 0, deposes = false } = move;
    // A partition mostly replaces the previous one. Otherwise, there would soon be no majority.
    const heals = random.chance(fault.kind === 'partition' ? healChance : 0.1);
    steps.push({
      on: { events: [event], withinMs: ms(election.includes(event) ? 2 : 0.5), ...(heals && { heals }) },
      fault,
      ...(until && { until }),
      forMs: Math.min(ms(timeouts), fault.kind === 'stalled-disk' ? stallMsMax : Infinity),
    });
    if (fault.kind === 'membership') likely = ['appends-configuration'];
    else if (deposes) likely = election;
    else likely = heals && isCut ? repair : following;
    isCut = fault.kind === 'partition' || (isCut && !heals);
  }
  const withinMs = ms(steps.length === 0 ? roundTimeoutsMin : random.pick([0.1, 0.5, 1.5]));
  const target = random.pick(['majority', 'all'] as const);
  return [...steps, { on: { withinMs }, fault: { kind: 'quiet', target, stableMs }, forMs: 1 }];
}
