/** The built-in models by name, each with a translator for the operations in recorded histories. */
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
import { formatValue } from '../format-value.ts';
import { HistoryError } from '../operation.ts';
import { keyText, type RecordedCall, type Translator } from './event.ts';
import {
  done,
  element,
  withResult,
  list,
  invalidResponse,
  number,
  orNull,
  type Scalar,
  scalar,
  withArgument,
  text,
  unknownCall,
  type OperationTranslator,
} from './translators.ts';

/** A model, and the translator from recorded calls and responses to its inputs and outputs. */
export interface CatalogueEntry extends Translator<unknown, unknown> {
  readonly model: Model;
}

const read = withResult(scalar);
const write = withArgument(scalar);
const front = withResult(orNull(element));
/** `read` and `write` are the names that Jepsen and Raft Lab give to `get` and `put`. */
const texts = {
  get: withResult(orNull(text)),
  put: withArgument(text),
  append: withArgument(text),
  delete: {},
  read: { ...withResult(orNull(text)), input: () => ({ f: 'get' }) },
  write: {
    input: (value: unknown, call: RecordedCall) => ({ ...withArgument(text).input?.(value, call), f: 'put' }),
  },
};

/** The models that accept `--initial`. */
export const withInitial: readonly string[] = ['register', 'cas-register', 'multi-register'];

/** The factory for each model, keyed by the value of `--model`. Its argument is the value of `--initial`. */
export const catalogue: Readonly<Record<string, (initial?: unknown) => CatalogueEntry>> = {
  register: (initial = null) =>
    entry(register<RegisterValue>({ initial: initialValue(initial) }), { read, write }),
  'cas-register': (initial = null) =>
    entry(casRegister<RegisterValue>({ initial: initialValue(initial) }), {
      read,
      write,
      cas: { input: fromTo, output: swapped },
    }),
  kv: () => entry(kv(), texts),
  /** For stores that return an empty string for an absent key. */
  'kv-empty': () => entry(kv({ absent: '' }), texts),
  'list-append': () =>
    entry(listAppend(), {
      append: withArgument(element),
      read: withResult((value, call) => (value === null ? [] : list(value, call))),
    }),
  queue: () =>
    entry(queue(), { enqueue: withArgument(element), dequeue: front, peek: front, size: withResult(number) }),
  stack: () => entry(stack(), { push: withArgument(element), pop: front, peek: front }),
  'priority-queue': () =>
    entry(priorityQueue(), { insert: withArgument(number), extract: withResult(orNull(number)) }),
  set: () =>
    entry(set(), {
      add: withArgument(element),
      remove: withArgument(element),
      contains: { ...withArgument(element), output: contains },
      read: withResult(list),
    }),
  mutex: () => entry(mutex(), { acquire: { input: owner }, release: { input: owner } }),
  /** Needs no translators, because `EtcdReader` produces the model's inputs and outputs. */
  etcd: () => entry(etcd(), {}),
  'multi-register': (initial = {}) =>
    entry(multiRegister<Scalar>({ initial: initialValues(initial) }), {
      any: {
        input: (value, call) => ({ f: 'txn', value: microOperations(value, call) }),
        output: (value, call) => ({ value: sameTransaction(microOperations(value, call), call) }),
      },
    }),
};

/**
 * Combines a model with the translators for its recorded operations.
 * @param translators one translator per operation name (`f`). The translator named `any` is the fallback for
 * all other operations.
 */
function entry<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  translators: Readonly<Record<string, OperationTranslator>>,
): CatalogueEntry {
  const byName = new Map(Object.entries(translators));
  const translatorOf = (call: RecordedCall) => {
    const translator = byName.get(call.f) ?? byName.get('any');
    if (translator === undefined) {
      const supported = new Intl.ListFormat('en').format(byName.keys());
      const others = call.f === 'append' ? '. The model kv appends to a text, and list-append to a list' : '';
      throw unknownCall(call, supported + others);
    }
    return translator;
  };
  return {
    // Erasing the model's types is safe, because all its inputs and outputs come from its own translators or
    // from `EtcdReader`.
    model: anyModel(model),
    input: (call) => ({ f: call.f, key: call.key ?? '', ...translatorOf(call).input?.(call.value, call) }),
    output: (call, response) => (translatorOf(call).output ?? done)(response, call),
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
      `the initial state of a multi-register is ${formatValue(values)}: it must have a value for each key, such as {"x": 0, "y": 0}.`,
    );
  }
  return Object.fromEntries(entries);
}

/**
 * Translates the response of a set's `contains`. The response must be a boolean, because 1 could mean either
 * true or the element 1 echoed back.
 */
function contains(response: unknown, call: RecordedCall): object {
  if (typeof response !== 'boolean') throw invalidResponse(response, call, 'true or false');
  return { contains: response };
}

/** Translates the argument of an acquire or release, which optionally names the lock's owner. */
function owner(value: unknown): object {
  if (value === undefined || value === null) return {};
  return { owner: keyText(value) };
}

/** Parses the argument of a compare-and-set: `{"from", "to"}`, or `[from to]` as Jepsen writes it. */
function fromTo(value: unknown, call: RecordedCall): { readonly from: unknown; readonly to: unknown } {
  const { from, to } = (Array.isArray(value) ? { from: value[0], to: value[1] } : (value ?? {})) as {
    readonly from?: unknown;
    readonly to?: unknown;
  };
  if (from === undefined || to === undefined || (Array.isArray(value) && value.length > 2))
    throw unknownCall(call, 'cas from one value to another, as [old new]');
  return { from: scalar(from, call), to: scalar(to, call) };
}

/**
 * Parses the response of a compare-and-set: true, false, `{swapped, value}`, or a plain acknowledgement. An
 * acknowledgement such as "OK" counts as swapped.
 */
function swapped(response: unknown, call: RecordedCall): RegisterOutput<Scalar | null> {
  if (typeof response === 'boolean') return { swapped: response };
  if (typeof response === 'object' && response !== null && 'swapped' in response) {
    if (typeof response.swapped !== 'boolean')
      throw invalidResponse(response, call, 'true or false as "swapped"');
    const valueField =
      'value' in response && response.value !== undefined ? { value: scalar(response.value, call) } : {};
    return { swapped: response.swapped, ...valueField };
  }
  done(response, call);
  return { swapped: true };
}

/** Maps the names that Jepsen and Knossos use for the reads and writes in a transaction to `r` and `w`. */
const micro = new Map<unknown, 'r' | 'w'>([
  ['r', 'r'],
  ['read', 'r'],
  ['w', 'w'],
  ['write', 'w'],
]);

/** Parses a transaction as Jepsen writes it: `[["r", "x", null], ["w", "y", 3]]`. */
function microOperations(value: unknown, call: RecordedCall): readonly MicroOperation<Scalar>[] {
  const wanted = 'lists of [f key value] with f r or w';
  if (!Array.isArray(value)) throw unknownCall(call, wanted);
  return value.map((each: unknown) => {
    const [f, key, held = null] = Array.isArray(each) ? (each as readonly unknown[]) : [];
    if (f === 'append' || Array.isArray(held)) {
      throw new HistoryError(
        'bad-input',
        `a transaction has ${formatValue(each)}: there is no model for transactions that append to lists, only for those that read and write registers.`,
      );
    }
    const its = micro.get(f);
    if (its === undefined || key === undefined) throw unknownCall(call, wanted);
    return [its, keyText(key), scalar(held, call)];
  });
}

/** @throws HistoryError if the response does not list the same micro-operations as the request. */
function sameTransaction(
  response: readonly MicroOperation<Scalar>[],
  call: RecordedCall,
): readonly MicroOperation<Scalar>[] {
  const requests = microOperations(call.value, call);
  const isSame = requests.every(([f, key], index) => {
    const its = response[index];
    return its?.[0] === f && its[1] === key;
  });
  if (!isSame || response.length !== requests.length) {
    throw invalidResponse(response, call, 'a list of the same operations, with the values that were read,');
  }
  return response;
}
