/**
 * Generates the benchmark histories by simulating clients that use a correct object, such as a register or a
 * queue. Optionally, one response is then made incorrect.
 */
import type {
  EtcdOutput,
  KvInput,
  KvOutput,
  ListAppendInput,
  ListAppendOutput,
  MicroOperation,
  MultiRegisterInput,
  MultiRegisterOutput,
  MutexInput,
  MutexOutput,
  Operation,
  SetInput,
  SetOutput,
} from 'porcupine-ts';
import { simulateObject } from '../../checker/testing/clients.ts';
import { chance, type Draw } from '../../checker/testing/draw.ts';
import { simulate, type SimulationOptions } from '../../checker/testing/simulated-history.ts';
import type { RegisterOperation } from '../../checker/testing/small-history.ts';
import { etcdHistory } from './etcd-history.ts';
import { markOf, marksIn, type ObjectName } from './objects.ts';

export interface Shape extends SimulationOptions {
  /** How far into the history the incorrect response is injected, in percent of its length. */
  readonly wrongAtPercent?: number | undefined;
  /**
   * What the incorrect read of a register returns: an overwritten value (`stale read`), the initial value
   * (`lost writes`), or a value that was never written (`phantom`).
   */
  readonly fault?: 'stale read' | 'lost writes' | 'phantom';
  /** The number of registers. Operations are distributed over them with a Zipf distribution. */
  readonly keys?: number;
}

type History = readonly Operation[];

/** Maps each kind of history to the name of its model in `objects` and to its generator. */
export const histories = {
  register: ['register', registerHistory],
  shortRegister: [
    'register',
    (draw, shape) => simulate(draw, { ...shape, key: inTurn(shape.operations / 2) }),
  ],
  queue: ['queue', containerHistory('enqueue', 'dequeue', (held) => held.shift())],
  stack: ['stack', containerHistory('push', 'pop', (held) => held.pop())],
  ownStack: ['ownStack', containerHistory('push', 'pop', (held) => held.pop())],
  // The inserted numbers are multiples of one prime modulo another, which makes them distinct and unordered.
  priorityQueue: [
    'priorityQueue',
    containerHistory('insert', 'extract', takeSmallest, (nth) => (nth * 7_919) % 1_000_003),
  ],
  mutex: ['mutex', mutexHistory],
  set: ['set', setHistory],
  distinctSet: ['set', distinctSetHistory],
  list: ['list', listHistory],
  text: [
    'text',
    (draw, shape) => withIncorrectResponse(textHistory(draw, shape, inTurn(10)), shape, oldText),
  ],
  shortText: ['text', (draw, shape) => textHistory(draw, shape, inTurn(shape.operations / 2))],
  transaction: [
    'transaction',
    (draw, shape) => withIncorrectResponse(transactionHistory(draw, shape), shape, lostReads),
  ],
  etcd: ['etcd', (draw, shape) => withIncorrectResponse(etcdHistory(draw, shape), shape, lostKey)],
} satisfies Record<string, readonly [ObjectName, (draw: Draw, shape: Shape) => History]>;

const key = 'x';

/** Returns a generator that cycles through this many keys. */
function inTurn(keys: number): () => string {
  let next = 0;
  return () => `k${next++ % keys}`;
}

/**
 * Injects one incorrect response into the history. Skips the first `wrongAtPercent` percent of the
 * operations, and then replaces the first response for which the callback `wrong` returns a replacement.
 */
function withIncorrectResponse<Input, Output>(
  history: readonly Operation<Input, Output>[],
  { wrongAtPercent = Infinity }: Shape,
  wrong: (output: Output, operation: Operation<Input, Output>) => Output | undefined,
): History {
  for (const operation of history.slice((history.length * wrongAtPercent) / 100)) {
    const output = operation.output && wrong(operation.output, operation);
    if (output !== undefined) return history.with(history.indexOf(operation), { ...operation, output });
  }
  return history;
}

function registerHistory(draw: Draw, shape: Shape): History {
  const { keys, fault, wrongAtPercent = 0 } = shape;
  if (keys !== undefined) return spread(draw, shape, keys);
  const history = simulate(draw, shape);
  const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
  // To make a read stale, copy the response of a read this many operations earlier. At that distance, the
  // copied value has certainly been overwritten.
  const distance = Math.min(200, (history.length * wrongAtPercent) / 200);
  return withIncorrectResponse(history, shape, (_, { id, input }) => {
    if (input.f !== 'read') return undefined;
    if (fault === 'phantom') return { value: history.length * 2 };
    if (fault === 'lost writes') return { value: 0 };
    return (reads.findLast((earlier) => earlier.id < id - distance) ?? reads[0])?.output;
  });
}

/** Generates one history per key, with Zipf-distributed lengths, and interleaves them by call time. */
function spread(draw: Draw, shape: Shape, keys: number): RegisterOperation[] {
  const weights = Array.from({ length: Math.max(2, keys) }, (_, rank) => 1 / (rank + 1));
  const sum = weights.reduce((total, weight) => total + weight, 0);
  const parts = weights.flatMap((weight, rank) => {
    const operations = Math.max(1, Math.round((shape.operations * weight) / sum));
    return simulate(draw, { ...shape, operations, key: () => `k${rank}` });
  });
  return parts.sort((a, b) => a.call - b.call);
}

/**
 * Returns a generator of queue or stack histories. Removals are slightly more frequent than insertions, so
 * that few elements accumulate.
 * @param takeFrom removes one of the stored numbers, which are ordered oldest first.
 * @param valueOf returns the nth number to insert.
 */
function containerHistory(
  put: string,
  take: string,
  takeFrom: (held: number[]) => number | undefined,
  valueOf: (nth: number) => number = (nth) => nth,
) {
  return (draw: Draw, shape: Shape): History => {
    const held: number[] = [];
    let puts = 0;
    const history = simulateObject<{ f: string; key: string; value?: number }, { value?: number | null }>(
      draw,
      shape,
      {
        next: () => (chance(draw, 40) ? { f: put, key, value: valueOf(++puts) } : { f: take, key }),
        apply: ({ value }) => {
          if (value === undefined) return { value: takeFrom(held) ?? null };
          held.push(value);
          return {};
        },
      },
    );
    // The incorrect response is a number that was inserted earlier.
    return withIncorrectResponse(history, shape, ({ value }) =>
      value != null && value > 10 ? { value: value - 10 } : undefined,
    );
  };
}

function takeSmallest(held: number[]): number | undefined {
  return held.splice(held.indexOf(Math.min(...held)), 1)[0];
}

/**
 * Generates the history of a lock. The holder's next operation is always a release. All other clients try to
 * acquire the lock, and fail while it is held.
 */
function mutexHistory(draw: Draw, shape: Shape): History {
  let holder: number | undefined;
  return simulateObject<MutexInput, MutexOutput>(draw, shape, {
    // Owners are numbered from 1, because 0 means "no owner" in Porcupine's input file.
    next: (client) => ({ f: holder === client ? 'release' : 'acquire', key, owner: String(client + 1) }),
    apply: ({ f }, client) => {
      if (f === 'acquire' && holder !== undefined) return undefined;
      holder = f === 'acquire' ? client : undefined;
      return {};
    },
  });
}

/** Generates the history of a set in which a few elements are added and removed repeatedly. */
function setHistory(draw: Draw, shape: Shape): History {
  const elements = 8;
  return simulateObject<SetInput, SetOutput>(draw, shape, {
    next: () => {
      const value = draw(elements);
      if (chance(draw, 40)) return { f: 'contains', key, value };
      return { f: chance(draw, 50) ? 'add' : 'remove', key, value };
    },
    apply: setOfNumbers(),
  });
}

/** Generates the history of a set in which each element is added once, and then removed at most once. */
function distinctSetHistory(draw: Draw, shape: Shape): History {
  const recent = 10;
  const held = new Set<number>();
  let [added, removed] = [0, 0];
  return simulateObject<SetInput, SetOutput>(draw, shape, {
    next: () => {
      if (chance(draw, 40)) return { f: 'contains', key, value: Math.max(1, added - draw(recent)) };
      if (held.has(removed + 1) && chance(draw, 50)) return { f: 'remove', key, value: ++removed };
      return { f: 'add', key, value: ++added };
    },
    apply: setOfNumbers(held),
  });
}

function setOfNumbers(held = new Set<number>()): (input: SetInput) => SetOutput | undefined {
  return (input) => {
    if (input.f === 'read') return undefined;
    const value = Number(input.value);
    if (input.f === 'contains') return { contains: held.has(value) };
    if (input.f === 'add') held.add(value);
    else held.delete(value);
    return {};
  };
}

function listHistory(draw: Draw, shape: Shape): History {
  const held: number[] = [];
  return simulateObject<ListAppendInput, ListAppendOutput>(draw, shape, {
    next: () =>
      chance(draw, 40) ? { f: 'read', key } : { f: 'append', key, value: held.length * 100 + draw(100) },
    apply: (input) => {
      if (input.f === 'read') return { value: [...held] };
      held.push(Number(input.value));
      return {};
    },
  });
}

/** Generates the history of a key-value store whose strings grow by appending unique tokens (marks). */
function textHistory(draw: Draw, shape: Shape, nextKey: () => string) {
  const held = new Map<string, string>();
  let fresh = 0;
  return simulateObject<KvInput, KvOutput>(draw, shape, {
    next: () =>
      chance(draw, 50)
        ? { f: 'get', key: nextKey() }
        : { f: 'append', key: nextKey(), value: markOf(++fresh) },
    apply: (input) => {
      const text = held.get(input.key) ?? '';
      if (input.f !== 'append') return { value: text };
      held.set(input.key, text + input.value);
      return {};
    },
  });
}

/** Turns a get's response into a stale one, which has only the first half of the appended tokens. */
function oldText({ value }: KvOutput): KvOutput | undefined {
  const marks = marksIn(value ?? '');
  const half = marks.slice(0, marks.length / 2);
  return half.length < 4 ? undefined : { value: half.map(markOf).join('') };
}

/** Generates transactions of two random reads or writes each, on five registers. */
function transactionHistory(draw: Draw, shape: Shape) {
  const registers = 5;
  const held = new Map<string, number>();
  let fresh = 0;
  const next = (): MicroOperation<number> => {
    const register = String(draw(registers));
    return chance(draw, 50) ? ['r', register, null] : ['w', register, ++fresh];
  };
  return simulateObject<MultiRegisterInput<number>, MultiRegisterOutput<number>>(draw, shape, {
    next: () => ({ f: 'txn', value: [next(), next()] }),
    apply: ({ value }) => ({
      value: value.map(([f, register, written]): MicroOperation<number> => {
        if (f === 'r') return [f, register, held.get(register) ?? null];
        if (written !== null) held.set(register, written);
        return [f, register, written];
      }),
    }),
  });
}

/** Makes every read return null, as if the register had never been written. */
function lostReads(output: MultiRegisterOutput<number>): MultiRegisterOutput<number> | undefined {
  if (output.value.every(([f, , value]) => f === 'w' || value === null)) return undefined;
  return { value: output.value.map(([f, register, value]) => [f, register, f === 'r' ? null : value]) };
}

/** Removes the first key from the response to an etcd range read, if the response has several keys. */
function lostKey(output: EtcdOutput): EtcdOutput | undefined {
  const { kvs = [] } = output;
  return kvs.length > 1 ? { ...output, kvs: kvs.slice(1) } : undefined;
}
