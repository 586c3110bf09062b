/**
 * Checks a history while it is being recorded, and reports a violation as soon as the offending operation
 * returns.
 */
import { actionOf } from '../blocks/actions.ts';
import type { RegisterView } from '../blocks/register-view.ts';
import type { Model, ModelState } from '../model.ts';
import { HistoryError, type Outcome } from '../operation.ts';
import { isOutcome, wrongOutcome } from '../validate.ts';
import { type MonitorStep, RegisterMonitor } from './register-monitor.ts';

/**
 * The verdict on the history so far. Once it is `illegal`, it never changes. To get an explanation, pass the
 * recorded history to `checkOperations`.
 */
export type MonitorVerdict =
  | { readonly verdict: 'linearizable' }
  /** The history was linearizable until the operation `completing` returned. */
  | { readonly verdict: 'illegal'; readonly key: string; readonly completing: number }
  /** The monitor cannot decide this history, although `checkOperations` might be able to. */
  | { readonly verdict: 'undecided'; readonly key: string; readonly reason: string };

/** Completed operations are removed from the front of `#byCall` in batches of this size. */
const mostEndedAtFront = 1024;

interface OpenOperation<Input> {
  readonly id: number;
  readonly input: Input;
  readonly key: string;
  readonly call: number;
  ended: boolean;
}

/**
 * An online checker for any number of registers with unique values. Call `invoke` and `complete` in the order
 * in which the events occurred.
 *
 * The monitor retains the current values, and the operations that overlap an open operation. It also retains
 * each write with an unknown outcome until the written value is observed. An entry takes about 200 bytes. To
 * keep memory bounded, complete every operation eventually, with `info` if its outcome is unknown. Each
 * completion discards the obsolete entries of two keys: its own, and one other chosen round-robin.
 *
 * A value may be written again once no open operation can observe the earlier write. Writing the value again
 * sooner makes the verdict undecided.
 */
export class Monitor<State extends ModelState, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #view: RegisterView<Input, Output>;
  readonly #registers = new Map<string, RegisterMonitor>();
  /** Round-robin iterator over all keys, so that idle keys are cleaned up too. */
  #sweep = this.#registers.values();
  readonly #open = new Map<number, OpenOperation<Input>>();
  /** Operations in call order. Completed operations are dropped when they reach the front of this list. */
  readonly #byCall: OpenOperation<Input>[] = [];
  #front = 0;
  #now = 0;
  /**
   * Keys on which a value was written twice. Violations on these keys are not reported, since they could be
   * false.
   */
  readonly #keysWithRepeats = new Set<string>();
  #verdict: MonitorVerdict = { verdict: 'linearizable' };

  /** @throws TypeError if the model does not define `Model.register`. */
  constructor(model: Model<State, Input, Output>) {
    if (model.register === undefined) {
      throw new TypeError(
        `Monitor supports only registers, but the model ${model.name} does not define Model.register. Use RecordingMonitor instead.`,
      );
    }
    this.#model = model;
    this.#view = model.register;
  }

  get verdict(): MonitorVerdict {
    return this.#verdict;
  }

  /**
   * The number of entries that the monitor keeps in memory. It stays bounded if every operation completes,
   * and every write with an unknown outcome is eventually observed.
   */
  get remembered(): number {
    let sum = this.#open.size;
    for (const register of this.#registers.values()) sum += register.remembered;
    return sum;
  }

  /** @throws HistoryError if an operation with this id is open, or the model does not support the input. */
  invoke(id: number, input: Input): MonitorVerdict {
    if (this.#open.has(id)) {
      throw new HistoryError('repeated-id', `Operation ${id} is open already: complete it first.`);
    }
    const action = this.#view.action(input, undefined);
    const key = this.#model.partition?.(input) ?? '';
    const operation = { id, input, key, call: this.#now++, ended: false };
    this.#open.set(id, operation);
    this.#byCall.push(operation);
    const step = this.#register(key).begin(id, action, operation.call);
    if (step === 'repeated value') {
      this.#keysWithRepeats.add(key);
      this.#markUndecided(key, `operation ${id} rewrites a value that may still be observed`);
    }
    return this.#verdict;
  }

  /**
   * @param output the response, if the outcome is `ok`.
   * @throws HistoryError if no operation with this id is open, the outcome is invalid, or the output does not
   * match the input.
   */
  complete(id: number, outcome: Outcome, output?: Output): MonitorVerdict {
    const operation = this.#open.get(id);
    if (operation === undefined) {
      throw new HistoryError('bad-position', `Operation ${id} ended, but is not open: invoke it first.`);
    }
    if (!isOutcome(outcome)) throw wrongOutcome(outcome, `Operation ${id}`);
    const { input, key, call } = operation;
    const now = this.#now++;
    this.#open.delete(id);
    operation.ended = true;
    if (this.#verdict.verdict === 'illegal') return this.#verdict;
    const register = this.#register(key);
    const action = actionOf(this.#view, { id, input, output, outcome });
    if (outcome === 'ok') {
      // If this is a compare-and-set that did not swap, record that its new value was never written.
      if (action.does !== 'swap' && action.does !== 'write') {
        this.#recordViolation(key, id, register.refuse(id, this.#view.action(input, undefined)));
      }
      if (action.does === 'mismatch') {
        this.#markUndecided(key, `operation ${id} did not return the value that it observed`);
      }
      this.#recordViolation(key, id, register.complete(action, call, now));
    } else if (outcome === 'fail') {
      this.#recordViolation(key, id, register.refuse(id, action));
    }
    const oldestCall = this.#oldestCall();
    register.forget(oldestCall);
    this.#nextInTurn()?.forget(oldestCall);
    return this.#verdict;
  }

  #register(key: string): RegisterMonitor {
    let register = this.#registers.get(key);
    if (register === undefined) {
      register = new RegisterMonitor(this.#view.initial);
      this.#registers.set(key, register);
    }
    return register;
  }

  #nextInTurn(): RegisterMonitor | undefined {
    const next = this.#sweep.next();
    if (next.done !== true) return next.value;
    this.#sweep = this.#registers.values();
    return undefined;
  }

  #recordViolation(key: string, completing: number, step: MonitorStep): void {
    if (step !== 'violation' || this.#verdict.verdict === 'illegal' || this.#keysWithRepeats.has(key)) return;
    this.#verdict = { verdict: 'illegal', key, completing };
  }

  #markUndecided(key: string, reason: string): void {
    if (this.#verdict.verdict === 'linearizable') this.#verdict = { verdict: 'undecided', key, reason };
  }

  #oldestCall(): number {
    while (this.#byCall[this.#front]?.ended === true) this.#front++;
    if (this.#front >= mostEndedAtFront) {
      this.#byCall.splice(0, this.#front);
      this.#front = 0;
    }
    return this.#byCall[this.#front]?.call ?? this.#now;
  }
}
