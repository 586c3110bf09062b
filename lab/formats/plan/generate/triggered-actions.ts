/** What a generated step can do at a protocol event. */
import type { Random } from '@raft-lab/workloads';
import type { EventName, Fault, Step, Target } from '../plan.ts';

export const isolate = (target: string, cut: 'close' | 'black-hole' | 'hold'): Fault => ({
  kind: 'partition',
  shape: 'isolate',
  target,
  cut,
});
const changeOf = (change: 'add' | 'remove' | 'demote' | 'replace', target: string): Fault => ({
  kind: 'membership',
  change,
  target,
});

type MessageFault = Extract<Fault, { kind: 'message' }>;

/** The RPC in which an event shows. Its caller is a candidate or a leader. */
export interface Exchange {
  readonly of: MessageFault['of'];
  readonly caller: Target;
  readonly callee: Target;
}

export interface Move extends Pick<Step, 'fault' | 'until'> {
  /** The longest duration of the fault, in election timeouts. Default: an instant. */
  readonly timeouts?: number;
  /** Whether an election is likely to follow. */
  readonly deposes?: boolean;
}

export type Action = (random: Random, exchange: Exchange) => Move;

const roleChanges: EventName[] = ['campaigns', 'is-elected', 'steps-down'];
/** Long enough for several elections. A later step usually ends the fault earlier. */
const long = 8;

const restart: Action = (random, { caller, callee }) => {
  const target = random.chance(0.1) ? 'all' : random.pick([caller, callee, callee]);
  return {
    fault: { kind: random.pick(['kill', 'power-cut'] as const), target },
    timeouts: random.pick([0, 0, 0, 2]),
    deposes: target !== callee,
  };
};

const isolateCaller: Action = (_, { caller }) => ({
  fault: isolate(caller, 'black-hole'),
  timeouts: long,
  deposes: true,
});

const isolateCallee: Action = (_, { callee }) => ({ fault: isolate(callee, 'black-hole'), timeouts: long });

const cutLinks: Action = (random, { caller, callee }) => {
  const direction = random.pick(['inbound', 'outbound'] as const);
  const ends = random.pick([
    { shape: 'isolate', target: caller, others: callee },
    { shape: 'one-way', target: caller, others: callee, direction },
    { shape: 'one-way', target: random.pick([caller, callee]), direction },
    { shape: 'no-quorum', target: 'all' },
  ] as const);
  return {
    fault: { kind: 'partition', ...ends, cut: 'black-hole' },
    timeouts: 3,
    deposes: random.chance(0.5),
  };
};

const block: Action = (random, { of, caller, callee }) => ({
  fault: {
    kind: 'message',
    ...random.pick([
      { of, target: caller, others: callee },
      { of, answer: true, target: callee },
      { of: 'AppendEntries', entries: true, target: caller },
      { of: 'RequestVote', target: callee },
    ] as const),
    how: 'lose',
    upTo: 1_000,
  },
  timeouts: 3,
});

/** Delivers a request of the event's RPC, or a copy of it, when its receiver has moved on. */
const lateRequest =
  (how: 'hold' | 'repeat'): Action =>
  (random, { of, caller, callee }) => ({
    fault: { kind: 'message', of, target: caller, others: callee, how, upTo: random.pick([1, 1, 2, 4]) },
    ...(random.chance(0.7) && {
      until: random.pick<EventName[]>([roleChanges, ['acknowledges'], ['votes'], ['installs-snapshot']]),
    }),
    timeouts: random.pick([1, long, long]),
  });

/** Delivers a response later in the same term, or when the caller has its role again. */
const lateResponse: Action = (random, { of, caller, callee }) => {
  const hold = { kind: 'message', of, answer: true, others: caller, how: 'hold' } as const;
  if (of === 'RequestVote')
    return {
      fault: { ...hold, target: 'all', upTo: random.pick([1, 4, 4]) },
      until: random.pick([roleChanges, ['campaigns']]),
      timeouts: long,
      deposes: true,
    };
  const fault = { ...hold, target: callee, upTo: random.pick([1, 1, 2]) };
  if (random.chance(0.4)) return { fault, timeouts: random.pick([0.3, 1, long]) };
  return { fault, until: random.pick([roleChanges, ['is-elected'], ['is-elected']]), timeouts: long };
};

/** The actions that test the event's own RPC: whether it may arrive late, and whether its effect is durable. */
export const rpcActions = [
  restart,
  restart,
  lateResponse,
  lateResponse,
  lateResponse,
  lateResponse,
  lateRequest('hold'),
  lateRequest('hold'),
  lateRequest('repeat'),
];

/** Snapshots and votes are rare, so this fault waits for the next ones while the plan goes on. */
const interceptNext: Action = (random) => ({
  fault: {
    kind: 'message',
    of: random.pick(['InstallSnapshot', 'InstallSnapshot', 'RequestVote'] as const),
    ...(random.chance(0.5) && { answer: true }),
    target: 'all',
    how: random.pick(['hold', 'hold', 'lose'] as const),
    upTo: random.pick([1, 2, 4]),
  },
  timeouts: random.pick([2, 4, long]),
});

const request: Action = (random, { caller, callee }) => ({
  fault: {
    kind: 'burst',
    target: random.pick([caller, caller, callee, 'all']),
    of: random.pick(['read', 'write'] as const),
    count: random.int(1, 4),
  },
});

const snapshot: Action = (random, { caller, callee }) => ({
  fault: { kind: 'snapshot', target: random.pick([caller, callee, 'all']) },
});

const transfer: Action = (_, { callee }) => ({ fault: { kind: 'transfer', target: callee }, deposes: true });

const changeMembership: Action = (random) => {
  const change = random.pick(['add', 'remove', 'demote', 'replace'] as const);
  return {
    fault: changeOf(change, change === 'add' ? 'spare' : random.pick(['leader', 'followers:1', 'voters:2'])),
    timeouts: random.pick([1, 4]),
  };
};

/** An action that is listed twice is chosen twice as often. */
export const actions: readonly Action[] = [
  isolateCaller,
  isolateCaller,
  isolateCaller,
  isolateCallee,
  isolateCallee,
  cutLinks,
  block,
  ...rpcActions,
  interceptNext,
  interceptNext,
  request,
  snapshot,
  transfer,
  changeMembership,
  changeMembership,
];
