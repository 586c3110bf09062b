/** Several registers that transactions read and write atomically. The history is not partitioned by key. */
import { formatValue } from '../format-value.ts';
import { type RegisterValue, sameValue } from '../blocks/register-view.ts';
import type { Model } from '../model.ts';
import { Registers } from './multi-register/registers.ts';
import { settle } from './multi-register/settle.ts';
import type {
  MicroOperation,
  MultiRegisterInput,
  MultiRegisterOutput,
} from './multi-register/transaction.ts';

export type * from './multi-register/transaction.ts';

export interface MultiRegisterOptions<Value extends RegisterValue> {
  /** The initial values, by key. All other registers start as null. */
  readonly initial?: Readonly<Record<string, Value>>;
}

/**
 * Returns the multi-register model. A key that was never written reads as its initial value, by default null.
 */
export function multiRegister<Value extends RegisterValue = string>({
  initial = {},
}: MultiRegisterOptions<NoInfer<Value>> = {}): Model<
  ReadonlyMap<string, Value>,
  MultiRegisterInput<Value>,
  MultiRegisterOutput<Value>
> {
  const atFirst: ReadonlyMap<string, Value> = new Map(Object.entries<Value>(initial));
  const common = {
    name: 'multi-register',
    knows: ['txn'],
    isValidOutput: (input, output) => output.value.length === input.value.length,
    settle: (operations) => settle(operations, atFirst),
    readOnly: (input) => input.value.every(([f]) => f === 'r'),
    describeOperation: (input, output) => formatValue(output?.value ?? input.value),
  } satisfies Partial<Model<never, MultiRegisterInput<Value>, MultiRegisterOutput<Value>>>;
  return {
    ...common,
    init: () => atFirst,
    step: (state, input, output) => {
      if (!isRight(state, input, output)) return undefined;
      const written = input.value.filter(([f, , value]) => f === 'w' && value !== null);
      if (written.length === 0) return state;
      return new Map([...state, ...written.map(([, key, value]) => [key, value as Value] as const)]);
    },
    describeState: (state) => formatValue(Object.fromEntries(state)),
    compact: {
      ...common,
      init: () =>
        new Registers(new Map([...atFirst.keys()].map((key, index) => [key, index])), [...atFirst.values()]),
      step: (state, input, output) => {
        const registers = state as Registers<Value>;
        return isRight(registers, input, output) ? registers.after(input.value) : undefined;
      },
      equal: (a, b) => (a as Registers<Value>).equals(b as Registers<Value>),
      hash: (state) => (state as Registers<Value>).hash,
    },
  };
}

/** Whether the reads in a transaction's response match the state. True if the transaction has no response. */
function isRight<Value extends RegisterValue>(
  held: { readonly get: (key: string) => Value | undefined },
  { value }: MultiRegisterInput<Value>,
  output: MultiRegisterOutput<Value> | undefined,
): boolean {
  if (output === undefined) return true;
  for (let index = 0; index < value.length; index++) {
    const each = value[index];
    if (each?.[0] !== 'r') continue;
    const valueRead = output.value[index];
    const found = writtenBefore(value, index) ?? held.get(each[1]) ?? null;
    if (valueRead === undefined || !sameValue(valueRead[2], found)) return false;
  }
  return true;
}

/**
 * Supports reading a transaction's own writes. Returns the value that the transaction wrote to the register
 * before the read at index `read`, if any.
 */
function writtenBefore<Value extends RegisterValue>(
  operations: readonly MicroOperation<Value>[],
  read: number,
): Value | null | undefined {
  const key = operations[read]?.[1];
  for (let index = read - 1; index >= 0; index--) {
    const each = operations[index];
    if (each?.[0] === 'w' && each[1] === key && each[2] !== null) return each[2];
  }
  return undefined;
}
