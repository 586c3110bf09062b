/** The models by name, each with the words that recorded histories use for its operations. */
import type { RegisterValue } from '../blocks/register-view.ts';
import { anyModel, type Model, type ModelState } from '../model.ts';
import { etcd } from '../models/etcd.ts';
import { kv } from '../models/kv.ts';
import { listAppend } from '../models/list-append.ts';
import { type MicroOperation, multiRegister } from '../models/multi-register.ts';
import { mutex } from '../models/mutex.ts';
import { priorityQueue } from '../models/priority-queue.ts';
import { queue } from '../models/queue.ts';
import { casRegister, register, type RegisterOutput } from '../models/register.ts';
import { set } from '../models/set.ts';
import { stack } from '../models/stack.ts';
import { inWords } from '../in-words.ts';
import { HistoryError } from '../operation.ts';
import { keyText, type RecordedCall, type Words } from './event.ts';
import {
  done,
  element,
  gives,
  list,
  noAnswer,
  number,
  orNull,
  type Scalar,
  scalar,
  takes,
  text,
  unknownCall,
  type Word,
} from './words.ts';

/** A model with the words of recorded histories. Operations are in its words. */
export interface Subject extends Words<unknown, unknown> {
  readonly model: Model;
}

const read = gives(scalar);
const write = takes(scalar);
const front = gives(orNull(element));
const texts = { get: gives(orNull(text)), put: takes(text), append: takes(text), delete: {} };

/** The models whose objects may hold something at first. */
export const withInitial: readonly string[] = ['register', 'cas-register', 'multi-register'];

/** By the names that the command line knows. */
export const catalogue: Readonly<Record<string, (initial?: unknown) => Subject>> = {
  register: (initial = null) =>
    subject(register<RegisterValue>({ initial: initialValue(initial) }), { read, write }),
  'cas-register': (initial = null) =>
    subject(casRegister<RegisterValue>({ initial: initialValue(initial) }), {
      read,
      write,
      cas: { input: fromTo, output: swapped },
    }),
  kv: () => subject(kv(), texts),
  /** For stores that answer an empty string for an absent key. */
  'kv-empty': () => subject(kv({ absent: '' }), texts),
  'list-append': () =>
    subject(listAppend(), {
      append: takes(element),
      read: gives((value, call) => (value === null ? [] : list(value, call))),
    }),
  queue: () =>
    subject(queue(), { enqueue: takes(element), dequeue: front, peek: front, size: gives(number) }),
  stack: () => subject(stack(), { push: takes(element), pop: front, peek: front }),
  'priority-queue': () => subject(priorityQueue(), { insert: takes(number), extract: gives(orNull(number)) }),
  set: () =>
    subject(set(), {
      add: takes(element),
      remove: takes(element),
      contains: { ...takes(element), output: contains },
      read: gives(list),
    }),
  mutex: () => subject(mutex(), { acquire: { input: owner }, release: { input: owner } }),
  /** Needs no words: the reader of etcd's histories translates them. */
  etcd: () => subject(etcd(), {}),
  'multi-register': (initial = {}) =>
    subject(multiRegister<Scalar>({ initial: initialValues(initial) }), {
      any: {
        input: (value, call) => ({ f: 'txn', value: microOperations(value, call) }),
        output: (value, call) => ({ value: sameTransaction(microOperations(value, call), call) }),
      },
    }),
};

/** @param words by the `f` of the recorded operation; `any` is for those that have no entry. */
function subject<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  words: Readonly<Record<string, Word>>,
): Subject {
  const byName = new Map(Object.entries(words));
  const wordOf = (call: RecordedCall) => {
    const word = byName.get(call.f) ?? byName.get('any');
    if (word === undefined) throw unknownCall(call, new Intl.ListFormat('en').format(byName.keys()));
    return word;
  };
  return {
    // The model gets only what `input` and `output`, or its own reader, have made.
    model: anyModel(model),
    input: (call) => ({ f: call.f, key: call.key ?? '', ...wordOf(call).input?.(call.value, call) }),
    output: (call, answer) => (wordOf(call).output ?? done)(answer, call),
  };
}

function initialValue(value: unknown): RegisterValue {
  return scalar(value, { f: 'register', value });
}

function initialValues(values: unknown): Readonly<Record<string, Scalar>> {
  const isMap = typeof values === 'object' && values !== null && !Array.isArray(values);
  const entries = isMap ? Object.entries(values) : [];
  if (!isMap || !entries.every(([, value]) => typeof value !== 'object')) {
    throw new HistoryError(
      'bad-input',
      `several registers begin as ${inWords(values)}: it must be a value for each key, such as {"x": 0, "y": 0}.`,
    );
  }
  return Object.fromEntries(entries);
}

/** A set answers whether it contains an element; 1 may be the element, given back. */
function contains(answer: unknown, call: RecordedCall): object {
  if (typeof answer !== 'boolean') throw noAnswer(answer, call, 'true or false');
  return { contains: answer };
}

/** The owner of a lock has any name, or none. */
function owner(value: unknown): object {
  if (value === undefined || value === null) return {};
  return { owner: keyText(value) };
}

/** A compare-and-set is `{"from", "to"}`, or `[from to]` as Jepsen writes it. */
function fromTo(value: unknown, call: RecordedCall): { readonly from: unknown; readonly to: unknown } {
  const { from, to } = (Array.isArray(value) ? { from: value[0], to: value[1] } : (value ?? {})) as {
    readonly from?: unknown;
    readonly to?: unknown;
  };
  if (from === undefined || to === undefined || (Array.isArray(value) && value.length > 2))
    throw unknownCall(call, 'cas from one value to another, as [old new]');
  return { from: scalar(from, call), to: scalar(to, call) };
}

/** Clients answer true or false, `{swapped, value}`, or as if it was any other operation. */
function swapped(answer: unknown, call: RecordedCall): RegisterOutput<Scalar | null> {
  if (typeof answer === 'boolean') return { swapped: answer };
  if (typeof answer === 'object' && answer !== null && 'swapped' in answer) {
    if (typeof answer.swapped !== 'boolean') throw noAnswer(answer, call, 'true or false as "swapped"');
    const valueField =
      'value' in answer && answer.value !== undefined ? { value: scalar(answer.value, call) } : {};
    return { swapped: answer.swapped, ...valueField };
  }
  done(answer, call);
  return { swapped: true };
}

/** Jepsen's words, and those of Knossos. */
const micro = new Map<unknown, 'r' | 'w'>([
  ['r', 'r'],
  ['read', 'r'],
  ['w', 'w'],
  ['write', 'w'],
]);

/** A transaction, as Jepsen writes it: `[["r", "x", null], ["w", "y", 3]]`. */
function microOperations(value: unknown, call: RecordedCall): readonly MicroOperation<Scalar>[] {
  const wanted = 'lists of [f key value] with f r or w';
  if (!Array.isArray(value)) throw unknownCall(call, wanted);
  return value.map((each: unknown) => {
    const [f, key, held = null] = Array.isArray(each) ? (each as readonly unknown[]) : [];
    if (f === 'append' || Array.isArray(held)) {
      throw new HistoryError(
        'bad-input',
        `a transaction has ${inWords(each)}: there is no model for transactions that append to lists, only for those that read and write registers.`,
      );
    }
    const its = micro.get(f);
    if (its === undefined || key === undefined) throw unknownCall(call, wanted);
    return [its, keyText(key), scalar(held, call)];
  });
}

/** @throws HistoryError if the answer is that of another transaction. */
function sameTransaction(
  answer: readonly MicroOperation<Scalar>[],
  call: RecordedCall,
): readonly MicroOperation<Scalar>[] {
  const requests = microOperations(call.value, call);
  const isSame = requests.every(([f, key], place) => {
    const its = answer[place];
    return its?.[0] === f && its[1] === key;
  });
  if (!isSame || answer.length !== requests.length) {
    throw noAnswer(answer, call, 'a list of the same operations, with the values that were read,');
  }
  return answer;
}
