/**
 * Generates short random histories of every model for comparing the checking algorithms. Most are not
 * linearizable.
 */
import { checkOperations } from '../check.ts';
import type { Model, ModelState } from '../model.ts';
import { etcd } from '../models/etcd.ts';
import { kv, type KvInput, type KvOutput } from '../models/kv.ts';
import { listAppend, type ListAppendInput, type ListAppendOutput } from '../models/list-append.ts';
import {
  multiRegister,
  type MultiRegisterInput,
  type MultiRegisterOutput,
} from '../models/multi-register.ts';
import { mutex, type MutexInput } from '../models/mutex.ts';
import { priorityQueue } from '../models/priority-queue.ts';
import { queue } from '../models/queue.ts';
import { casRegister } from '../models/register.ts';
import { set, type SetInput, type SetOutput } from '../models/set.ts';
import { stack } from '../models/stack.ts';
import type { Operation, Outcome } from '../operation.ts';
import type { Verdict } from '../result.ts';
import { disagreement } from './agreement.ts';
import { chance, type Draw } from './draw.ts';
import { randomIntervals } from './intervals.ts';
import { smallHistoryWithTimeouts } from './simulated-history.ts';
import { smallEtcdHistory } from './small-etcd-history.ts';
import { initialNumber, smallHistory } from './small-history.ts';

/** Generates random inputs and outputs for a model. */
interface Random<Input, Output> {
  /** @param index the operation's index in call order. */
  readonly input: (draw: Draw, index: number) => Input;
  readonly output: (draw: Draw, input: Input) => Output;
}

export interface Compared {
  readonly history: readonly Operation[];
  readonly verdict: Verdict;
  /** A description of how the checking algorithms disagreed, if they did. */
  readonly disagreement: string | undefined;
}

/**
 * Generates a history of at most `most` operations, and compares all checking algorithms with brute force.
 */
export type SmallObject = (draw: Draw, most: number) => Compared;

const key = 'k';
const letter = (draw: Draw) => 'ab'.charAt(draw(2));
const letters = (draw: Draw) => Array.from({ length: draw(3) }, () => letter(draw));

export const smallObjects: Readonly<Record<string, SmallObject>> = {
  'cas-register': (draw, most) =>
    compare(casRegister<number>({ initial: initialNumber }), smallHistory(draw, most)),
  'cas-register with timeouts': (draw, most) =>
    compare(casRegister<number>({ initial: initialNumber }), smallHistoryWithTimeouts(draw, most)),
  etcd: (draw, most) => compare(etcd(), smallEtcdHistory(draw, most)),
  kv: object<string | null, KvInput, KvOutput>(kv(), {
    input: (draw) => {
      const f = (['get', 'get', 'put', 'append', 'delete'] as const)[draw(5)] ?? 'get';
      return f === 'get' || f === 'delete' ? { f, key } : { f, key, value: letter(draw) };
    },
    output: (draw, { f }) => (f === 'get' ? { value: chance(draw, 30) ? null : letters(draw).join('') } : {}),
  }),
  'kv of distinct marks': object<string | null, KvInput, KvOutput>(kv({ absent: '' }), {
    input: (draw, index) => (chance(draw, 50) ? { f: 'get', key } : { f: 'append', key, value: `${index} ` }),
    output: (draw, { f }) =>
      f === 'get' ? { value: Array.from({ length: draw(4) }, () => `${draw(6)} `).join('') } : {},
  }),
  'list-append': object(listAppend(), {
    input: (draw): ListAppendInput =>
      chance(draw, 50) ? { f: 'append', key, value: draw(6) } : { f: 'read', key },
    output: (draw, { f }): ListAppendOutput =>
      f === 'read' ? { value: Array.from({ length: draw(3) }, () => draw(6)) } : {},
  }),
  ...container(queue(), 'enqueue', 'dequeue'),
  ...container(queue(), 'enqueue', 'dequeue', 'peek'),
  ...container(queue(), 'enqueue', 'dequeue', 'size'),
  ...container(stack(), 'push', 'pop'),
  ...container(stack(), 'push', 'pop', 'peek'),
  ...container(priorityQueue(), 'insert', 'extract'),
  set: object(set(), {
    input: (draw): SetInput => {
      const f = (['add', 'remove', 'contains', 'read'] as const)[draw(4)] ?? 'read';
      return f === 'read' ? { f, key } : { f, key, value: letter(draw) };
    },
    output: setOutput,
  }),
  'set without full reads': object(set(), {
    input: (draw): SetInput => {
      const f = (['add', 'remove', 'contains', 'contains'] as const)[draw(4)] ?? 'add';
      return { f, key, value: letter(draw) };
    },
    output: setOutput,
  }),
  'set that only grows': object(set(), {
    input: (draw, index): SetInput =>
      chance(draw, 50) ? { f: 'read', key } : { f: 'add', key, value: 'abcdefgh'.charAt(index) },
    output: setOutput,
  }),
  mutex: object(mutex(), {
    input: (draw): MutexInput => ({
      f: chance(draw, 60) ? 'acquire' : 'release',
      key,
      ...(chance(draw, 50) && { owner: letter(draw) }),
    }),
    output: () => ({}),
  }),
  'multi-register': object(multiRegister(), {
    input: (draw): MultiRegisterInput<string> => ({
      f: 'txn',
      value: Array.from({ length: 1 + draw(2) }, () =>
        chance(draw, 50) ? ['r', letter(draw), null] : ['w', letter(draw), letter(draw)],
      ),
    }),
    output: (draw, { value }): MultiRegisterOutput<string> => ({
      value: value.map(([f, name, written]) => [
        f,
        name,
        f === 'w' ? written : chance(draw, 40) ? null : letter(draw),
      ]),
    }),
  }),
};

/**
 * Returns two history generators for a queue or stack: one with repeated elements and one with distinct
 * elements. Both are needed because different algorithms check the two cases.
 */
function container<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  put: string,
  take: string,
  peek = take,
): Record<string, SmallObject> {
  const of = (value: (draw: Draw, index: number) => number) =>
    object(model, {
      input: (draw, index) =>
        (chance(draw, 50)
          ? { f: put, key, value: value(draw, index) }
          : { f: peek === take || chance(draw, 60) ? take : peek, key }) as Input,
      output: (draw, input) =>
        ('value' in (input as object)
          ? {}
          : { value: chance(draw, 20) ? null : value(draw, draw(5)) }) as Output,
    });
  const name = peek === take ? model.name : `${model.name} with ${peek}`;
  return {
    [name]: of((draw) => draw(2)),
    // Distinct values that are not in insertion order.
    [`${name} of distinct elements`]: of((_, index) => (3 * index) % 8),
  };
}

function setOutput(draw: Draw, { f }: SetInput): SetOutput {
  if (f === 'contains') return { contains: chance(draw, 50) };
  return f === 'read' ? { value: [...new Set(letters(draw))] } : {};
}

export function object<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  random: Random<Input, Output>,
): SmallObject {
  return (draw, most) => {
    const history = randomIntervals(draw, 1 + draw(most), chance(draw, 20)).map((interval, index) => {
      const input = random.input(draw, index);
      const outcome: Outcome = chance(draw, 80) ? 'ok' : chance(draw, 70) ? 'info' : 'fail';
      const ended = outcome === 'ok';
      return {
        id: index,
        process: index,
        input,
        output: ended ? random.output(draw, input) : undefined,
        call: interval.call,
        return: ended ? interval.return : Infinity,
        outcome,
      };
    });
    return compare(model, history);
  };
}

function compare<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): Compared {
  const { verdict } = checkOperations(model, history);
  return { history, verdict, disagreement: disagreement(model, history) };
}
