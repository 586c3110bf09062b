/** The benchmarked objects: our model of each, and the encoding of its operations for the other checkers. */
import {
  casRegister,
  etcd,
  kv,
  listAppend,
  type Model,
  type ModelState,
  multiRegister,
  mutex,
  type Operation,
  priorityQueue,
  queue,
  set,
  stack,
} from 'porcupine-ts';
import { anyModel } from '../../checker/model.ts';
import { recordedByEtcd } from './etcd-history.ts';

interface MeasuredObject {
  readonly model: Model;
  /**
   * Encodes an operation as a line of the input file for the checker that we compare against. Returns
   * `undefined` for a read without a response, which cannot affect the verdict.
   * @param key the number of the operation's key.
   */
  peerLine(operation: Operation, key: number): string | undefined;
}

/**
 * An operation encoded as integers. `bench/peers/porcupine/objects.go` defines their meaning for each object.
 */
type Effect = readonly [kind: number, a: number, b: number, ...list: number[]];

/**
 * Defines an object whose operations are encoded as integers, in the format of
 * `bench/peers/porcupine/main.go`.
 */
function inNumbers<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  effectOf: (input: Input, output: Output | undefined) => Effect | undefined,
): MeasuredObject {
  return {
    model: anyModel(model),
    peerLine: ({ process, input, output, call, return: end, outcome }: Operation<Input, Output>, key) => {
      const effect = effectOf(input, output);
      if (effect === undefined) return undefined;
      const [kind, a, b, ...list] = effect;
      const times = outcome === 'ok' ? [1, call, end] : [0, call, 0];
      return [process, key, kind, a, b, ...times, ...list].join(' ');
    },
  };
}

/** Stands for a missing value: either the response has none, or it says that the queue was empty. */
const nothing = -1;

function putOrTake(input: object, output: { readonly value?: unknown } | undefined): Effect {
  return 'value' in input ? [0, Number(input.value), 0] : [1, Number(output?.value ?? nothing), 0];
}

export const markOf = (mark: number): string => `x ${mark} y`;
export const marksIn = (text: string): number[] =>
  [...text.matchAll(/x (\d+) y/g)].map(([, mark]) => Number(mark));

/** The benchmarked objects, keyed by the names that the other checkers accept on their command line. */
export const objects = {
  register: inNumbers(casRegister<number>({ initial: 0 }), (input, output) => {
    if (input.f === 'read') return output?.value === undefined ? undefined : [0, output.value, 0];
    if (input.f === 'write') return [1, input.value, 0];
    return output?.swapped === false ? [3, input.from, output.value ?? nothing] : [2, input.from, input.to];
  }),
  queue: inNumbers(queue(), putOrTake),
  stack: inNumbers(stack(), putOrTake),
  /** A stack with only the required model fields, as a user would write it. */
  ownStack: inNumbers({ name: 'own-stack', init: stack().init, step: stack().step }, putOrTake),
  priorityQueue: inNumbers(priorityQueue(), putOrTake),
  mutex: inNumbers(mutex(), ({ f, owner }) => [f === 'acquire' ? 0 : 1, Number(owner), 0]),
  set: inNumbers(set(), (input, output) => {
    if (input.f === 'read') throw new RangeError('The benchmark does not support reads of a whole set.');
    if (input.f === 'contains') return output && [2, Number(input.value), Number(output.contains)];
    return [input.f === 'add' ? 0 : 1, Number(input.value), 0];
  }),
  list: inNumbers(listAppend(), (input, output) =>
    input.f === 'append'
      ? [1, Number(input.value), 0]
      : output && [2, 0, 0, ...(output.value ?? []).map(Number)],
  ),
  /** A string that grows by appending unique tokens, as in Porcupine's own key-value test data. */
  text: inNumbers(kv({ absent: '' }), (input, output) => {
    if (input.f === 'delete') throw new RangeError('The benchmark does not support deletions.');
    if (input.f === 'get') return output && [2, 0, 0, ...marksIn(output.value ?? '')];
    return [input.f === 'put' ? 0 : 1, marksIn(input.value)[0] ?? 0, 0];
  }),
  transaction: inNumbers(multiRegister<number>(), (input, output) => {
    if (output === undefined && input.value.every(([f]) => f === 'r')) return undefined;
    const steps = (output ?? input).value;
    return [
      0,
      0,
      0,
      ...steps.flatMap(([f, register, value]) => [f === 'r' ? 0 : 1, Number(register), value ?? 0]),
    ];
  }),
  etcd: { model: anyModel(etcd()), peerLine: recordedByEtcd },
} as const;

export type ObjectName = keyof typeof objects;

/**
 * Returns the operations that both checkers get. Each operation comes with its encoding as a line of the
 * other checker's input file. Failed operations are dropped, because Porcupine cannot express them.
 */
export function forBothSides(name: ObjectName, history: readonly Operation[]) {
  const object: MeasuredObject = objects[name];
  const keys = new Map<string, number>();
  return history.flatMap((operation) => {
    const key = object.model.partition?.(operation.input) ?? '';
    const line =
      operation.outcome === 'fail' ? undefined : object.peerLine(operation, keys.get(key) ?? keys.size);
    if (line === undefined) return [];
    if (!keys.has(key)) keys.set(key, keys.size);
    return { operation, line };
  });
}
