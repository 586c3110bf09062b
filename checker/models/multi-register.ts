/** Several registers read and written together, atomically: all keys are one object, checked as a whole. */
import { inWords } from '../in-words.ts';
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
  /** The values of registers before their first writes, by key. All others hold null. */
  readonly initial?: Readonly<Record<string, Value>>;
}

/** Keys never written read as null, or as the options say. */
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
    isAnswer: (input, output) => output.value.length === input.value.length,
    settle: (operations) => settle(operations, atFirst),
    readOnly: (input) => input.value.every(([f]) => f === 'r'),
    describeOperation: (input, output) => inWords(output?.value ?? input.value),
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
    describeState: (state) => inWords(Object.fromEntries(state)),
    compact: {
      ...common,
      init: () =>
        new Registers(new Map([...atFirst.keys()].map((key, place) => [key, place])), [...atFirst.values()]),
      step: (state, input, output) => {
        const registers = state as Registers<Value>;
        return isRight(registers, input, output) ? registers.after(input.value) : undefined;
      },
      equal: (a, b) => (a as Registers<Value>).equals(b as Registers<Value>),
      hash: (state) => (state as Registers<Value>).hash,
    },
  };
}

/** Whether the transaction read the values that its answer shows. Without an answer any values are right. */
function isRight<Value extends RegisterValue>(
  held: { readonly get: (key: string) => Value | undefined },
  { value }: MultiRegisterInput<Value>,
  output: MultiRegisterOutput<Value> | undefined,
): boolean {
  if (output === undefined) return true;
  for (let place = 0; place < value.length; place++) {
    const each = value[place];
    if (each?.[0] !== 'r') continue;
    const valueRead = output.value[place];
    const found = writtenBefore(value, place) ?? held.get(each[1]) ?? null;
    if (valueRead === undefined || !sameValue(valueRead[2], found)) return false;
  }
  return true;
}

/** The value that the same transaction wrote to this register before it read it there. */
function writtenBefore<Value extends RegisterValue>(
  operations: readonly MicroOperation<Value>[],
  read: number,
): Value | null | undefined {
  const key = operations[read]?.[1];
  for (let place = read - 1; place >= 0; place--) {
    const each = operations[place];
    if (each?.[0] === 'w' && each[1] === key && each[2] !== null) return each[2];
  }
  return undefined;
}
