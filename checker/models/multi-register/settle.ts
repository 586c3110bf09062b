/**
 * Narrows the time interval in which each transaction can have taken effect, to speed up the search. A value
 * that is written only once stays in its register for one contiguous period, the value's lifetime.
 * Transactions that wrote or read the value took effect within that lifetime. Transactions that accessed
 * another value of the register took effect outside that lifetime.
 *
 * Example: if A writes 1 during [0, 9] and B reads 1 during [2, 3], then A took effect by time 3.
 */
import type { RegisterValue } from '../../blocks/register-view.ts';
import { type Operation, sortedByCall } from '../../operation.ts';
import type { MultiRegisterInput, MultiRegisterOutput } from './transaction.ts';

/** The interval in which a transaction can have taken effect, and the registers that it accessed. */
interface Transaction {
  from: number;
  until: number;
  readonly touches: readonly Touch[];
}

interface Touch {
  readonly register: Register;
  sees: Lifetime | undefined;
  leaves: Lifetime | undefined;
}

/** The period during which one register held one value. */
interface Lifetime {
  /**
   * How many writes stored this value in the register. `from` and `until` are meaningful only if there was
   * exactly one.
   */
  times: number;
  writer: Transaction | undefined;
  /** The register certainly holds the value from `from` to `until`. */
  from: number;
  until: number;
}

interface Register {
  readonly lifetimes: Map<unknown, Lifetime>;
  /**
   * The periods during which this register certainly held one particular value, sorted by start time. Values
   * for which the history proves no such period are left out.
   */
  lasting: readonly Lifetime[];
  /** How many of the periods in `lasting` started before the call of the transaction being processed. */
  begun: number;
}

/**
 * Returns the same transactions with narrower intervals. Returns `undefined` if an interval becomes empty,
 * because the history is then illegal.
 * @param atFirst the initial value of each register, by key. Any other register starts as null.
 */
export function settle<Value extends RegisterValue>(
  operations: readonly Operation<MultiRegisterInput<Value>, MultiRegisterOutput<Value>>[],
  atFirst: ReadonlyMap<string, Value>,
): readonly Operation[] | undefined {
  const registers = new Map<string, Register>();
  const registerOf = (key: string) => {
    const earlierRegister = registers.get(key);
    if (earlierRegister !== undefined) return earlierRegister;
    const first = { times: 1, writer: undefined, from: -Infinity, until: -Infinity };
    const register = { lifetimes: new Map([[atFirst.get(key) ?? null, first]]), lasting: [], begun: 0 };
    registers.set(key, register);
    return register;
  };
  const transactions = operations.map((operation) => read(operation, registerOf));
  const completed = transactions.filter((_, index) => operations[index]?.outcome === 'ok');
  measureLifetimes(completed, registers.values());
  for (const transaction of completed) {
    narrow(transaction);
    if (transaction.from > transaction.until) return undefined;
  }
  const settled = operations.map((operation, index) => {
    const { from: call = operation.call, until = operation.return } = transactions[index] ?? {};
    const isAsBefore = call === operation.call && until === operation.return;
    if (isAsBefore) return operation;
    const { id, process, input, output, outcome } = operation;
    return { id, process, input, output, call, return: until, outcome };
  });
  return sortedByCall(settled);
}

function read<Value extends RegisterValue>(
  { input, output, call, return: end }: Operation<MultiRegisterInput<Value>, MultiRegisterOutput<Value>>,
  registerOf: (key: string) => Register,
): Transaction {
  const touches: Touch[] = [];
  const transaction = { from: call, until: end, touches };
  for (let place = 0; place < input.value.length; place++) {
    const each = input.value[place];
    if (each === undefined) continue;
    const value = each[2];
    const register = registerOf(each[1]);
    let touch: Touch | undefined;
    for (const earlier of touches) if (earlier.register === register) touch = earlier;
    if (touch === undefined) touches.push((touch = { register, sees: undefined, leaves: undefined }));
    if (each[0] === 'r') {
      if (output === undefined || touch.leaves !== undefined) continue;
      touch.sees ??= lifetimeOf(register, output.value[place]?.[2]);
    } else if (value !== null) {
      // If the transaction overwrites its own write, no other transaction can see the first value. The
      // analysis uses only values with `times` equal to 1, so `Infinity` excludes that value.
      if (touch.leaves !== undefined) touch.leaves.times = Infinity;
      touch.leaves = lifetimeOf(register, value);
      touch.leaves.times++;
      touch.leaves.writer = transaction;
    }
  }
  return transaction;
}

function lifetimeOf({ lifetimes }: Register, value: unknown): Lifetime {
  const earlierLifetime = lifetimes.get(value);
  if (earlierLifetime !== undefined) return earlierLifetime;
  const lifetime = { times: 0, writer: undefined, from: Infinity, until: -Infinity };
  lifetimes.set(value, lifetime);
  return lifetime;
}

function measureLifetimes(transactions: readonly Transaction[], registers: Iterable<Register>): void {
  for (const { from, until, touches } of transactions) {
    for (const { sees, leaves } of touches) {
      if (sees !== undefined) lengthen(sees, from, until);
      if (leaves !== undefined) lengthen(leaves, from, until);
    }
  }
  for (const register of registers) {
    register.lasting = [...register.lifetimes.values()]
      .filter(({ times, from, until }) => times === 1 && from < until)
      .sort((a, b) => a.from - b.from);
  }
}

/**
 * Extends a value's lifetime to account for one transaction. That transaction read or wrote the value at some
 * time between `from` and `until`.
 */
function lengthen(lifetime: Lifetime, from: number, until: number): void {
  if (until < lifetime.from) lifetime.from = until;
  if (from > lifetime.until) lifetime.until = from;
}

/**
 * Narrows a transaction's interval to the times at which the transaction can have taken effect, given the
 * values that it read and wrote. Call this for the transactions in order of call time.
 */
function narrow(transaction: Transaction): void {
  const call = transaction.from;
  for (const { register, sees, leaves } of transaction.touches) {
    while (isBefore(register, register.begun, call)) register.begun++;
    // A write took effect no later than the start of the new value's known lifetime. It took effect no
    // earlier than the end of the replaced value's known lifetime.
    if (leaves?.times === 1) transaction.until = Math.min(transaction.until, leaves.from);
    if (sees?.times === 1) {
      const since = leaves === undefined ? (sees.writer?.from ?? -Infinity) : sees.until;
      transaction.from = Math.max(transaction.from, since);
    }
    const isOther = (lifetime: Lifetime | undefined) =>
      lifetime !== undefined && lifetime !== sees && lifetime !== leaves;
    const atFirst = lastBefore(register, transaction.from);
    if (atFirst !== undefined && isOther(atFirst))
      transaction.from = Math.max(transaction.from, atFirst.until);
    const atLast = lastBefore(register, transaction.until);
    if (atLast !== undefined && isOther(atLast) && transaction.until < atLast.until)
      transaction.until = atLast.from;
  }
}

/**
 * Returns the last period in `register.lasting` that started before `time`. Searches in doubling steps from
 * index `register.begun`, because the result is usually close to that index.
 */
function lastBefore(register: Register, time: number): Lifetime | undefined {
  let [count, step] = [register.begun, 1];
  for (; isBefore(register, count + step - 1, time); step *= 2) count += step;
  while (step > 1) {
    step /= 2;
    if (isBefore(register, count + step - 1, time)) count += step;
  }
  return register.lasting[count - 1];
}

function isBefore({ lasting }: Register, place: number, time: number): boolean {
  const lifetime = lasting[place];
  return lifetime !== undefined && lifetime.from < time;
}
