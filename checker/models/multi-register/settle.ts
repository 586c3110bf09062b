/**
 * A value that is written once is in its register for one stretch of time. A transaction that wrote or read
 * it took effect at an end of that stretch or within it; a transaction that saw or left another value took
 * effect outside. So the answers narrow the time in which most transactions took effect, before the search.
 * Example: if A writes 1 in [0, 9], and B reads it in [2, 3], then A took effect by 3.
 */
import type { RegisterValue } from '../../blocks/register-view.ts';
import { type Operation, sortedByCall } from '../../operation.ts';
import type { MultiRegisterInput, MultiRegisterOutput } from './transaction.ts';

/** The time in which a transaction can have taken effect, and the registers that it touched. */
interface Transaction {
  from: number;
  until: number;
  readonly touches: readonly Touch[];
}

interface Touch {
  readonly register: Register;
  sees: Stay | undefined;
  leaves: Stay | undefined;
}

/** A value in its register. */
interface Stay {
  /** How often the value was written to the register. Nothing is concluded unless it was once. */
  times: number;
  writer: Transaction | undefined;
  /** The register has the value at `from` at the latest, and still has it at `until`. */
  from: number;
  until: number;
}

interface Register {
  readonly stays: Map<unknown, Stay>;
  /** The stays that certainly last for some time, in their order. */
  lasting: readonly Stay[];
  /** How many of them lasted, or were over, when the transaction was called that is narrowed. */
  begun: number;
}

/**
 * The same transactions, with less time to take effect; `undefined` if one has none left, so that no order
 * explains them.
 * @param atFirst the values of registers that do not begin with null.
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
    const register = { stays: new Map([[atFirst.get(key) ?? null, first]]), lasting: [], begun: 0 };
    registers.set(key, register);
    return register;
  };
  const transactions = operations.map((operation) => read(operation, registerOf));
  const answered = transactions.filter((_, index) => operations[index]?.outcome === 'ok');
  measureStays(answered, registers.values());
  for (const transaction of answered) {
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
      touch.sees ??= stayOf(register, output.value[place]?.[2]);
    } else if (value !== null) {
      // No other transaction sees a value that the same transaction overwrites.
      if (touch.leaves !== undefined) touch.leaves.times = Infinity;
      touch.leaves = stayOf(register, value);
      touch.leaves.times++;
      touch.leaves.writer = transaction;
    }
  }
  return transaction;
}

function stayOf({ stays }: Register, value: unknown): Stay {
  const earlierStay = stays.get(value);
  if (earlierStay !== undefined) return earlierStay;
  const stay = { times: 0, writer: undefined, from: Infinity, until: -Infinity };
  stays.set(value, stay);
  return stay;
}

function measureStays(transactions: readonly Transaction[], registers: Iterable<Register>): void {
  for (const { from, until, touches } of transactions) {
    for (const { sees, leaves } of touches) {
      if (sees !== undefined) lengthen(sees, from, until);
      if (leaves !== undefined) lengthen(leaves, from, until);
    }
  }
  for (const register of registers) {
    register.lasting = [...register.stays.values()]
      .filter(({ times, from, until }) => times === 1 && from < until)
      .sort((a, b) => a.from - b.from);
  }
}

/** A transaction that took effect between these times touches it. */
function lengthen(stay: Stay, from: number, until: number): void {
  if (until < stay.from) stay.from = until;
  if (from > stay.until) stay.until = from;
}

/** Leaves it only the time in which its answer was possible. Transactions come by call. */
function narrow(transaction: Transaction): void {
  const call = transaction.from;
  for (const { register, sees, leaves } of transaction.touches) {
    while (isBefore(register, register.begun, call)) register.begun++;
    // The transaction begins the stay of the value that it leaves, and ends that of the value that it sees.
    if (leaves?.times === 1) transaction.until = Math.min(transaction.until, leaves.from);
    if (sees?.times === 1) {
      const since = leaves === undefined ? (sees.writer?.from ?? -Infinity) : sees.until;
      transaction.from = Math.max(transaction.from, since);
    }
    const isOther = (stay: Stay | undefined) => stay !== undefined && stay !== sees && stay !== leaves;
    const atFirst = lastBefore(register, transaction.from);
    if (atFirst !== undefined && isOther(atFirst))
      transaction.from = Math.max(transaction.from, atFirst.until);
    const atLast = lastBefore(register, transaction.until);
    if (atLast !== undefined && isOther(atLast) && transaction.until < atLast.until)
      transaction.until = atLast.from;
  }
}

/** The last that has lasted for some time then, or is over. Mostly it is one of the first since the call. */
function lastBefore(register: Register, time: number): Stay | undefined {
  let [count, step] = [register.begun, 1];
  for (; isBefore(register, count + step - 1, time); step *= 2) count += step;
  while (step > 1) {
    step /= 2;
    if (isBefore(register, count + step - 1, time)) count += step;
  }
  return register.lasting[count - 1];
}

function isBefore({ lasting }: Register, place: number, time: number): boolean {
  const stay = lasting[place];
  return stay !== undefined && stay.from < time;
}
