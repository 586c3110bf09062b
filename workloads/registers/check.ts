/** Converts a recorded history to the checker's operations, and checks them for linearizability. */
import {
  casRegister,
  checkOperations,
  type CheckOptions,
  type CheckResult,
  type RegisterOutput,
} from 'porcupine-ts';
import type { KeyOperation, RegisterOperation } from '../workload.ts';

/**
 * The fields of a client event that the checker needs. Events in the lab's history files have further fields.
 */
export type RegisterEvent = {
  readonly index: number;
  readonly process: number;
  readonly key: string;
} & (
  | { readonly f: 'read'; readonly type: 'invoke' | 'fail' | 'info'; readonly value: null }
  | { readonly f: 'read'; readonly type: 'ok'; readonly value: string | null }
  | { readonly f: 'write'; readonly type: 'invoke' | 'ok' | 'fail' | 'info'; readonly value: string }
  | { readonly f: 'append'; readonly type: 'invoke' | 'ok' | 'fail' | 'info'; readonly value: string }
  | {
      readonly f: 'cas';
      readonly type: 'invoke' | 'fail' | 'info';
      readonly value: { readonly from: string | null; readonly to: string };
    }
  | {
      readonly f: 'cas';
      readonly type: 'ok';
      readonly value: { readonly swapped: boolean; readonly value?: string | null | undefined };
    }
);

/** The checker's model of the workload: registers that hold `null` until they are written. */
export const registersModel = casRegister({ initial: null });

/**
 * Pairs invocations with completions to build operations. An operation's id is the index of its invocation
 * event. Event indices also serve as call and return times, because they are totally ordered and timestamps
 * are not. An operation without a completion gets the outcome `info`.
 */
export function toKeyOperations(events: Iterable<RegisterEvent>): KeyOperation[] {
  const operations: KeyOperation[] = [];
  /** Maps each process to the index in `operations` of its open operation. */
  const open = new Map<number, number>();
  for (const event of events) {
    const { process, index } = event;
    if (event.type === 'invoke') {
      open.set(process, operations.length);
      operations.push({
        id: index,
        process,
        input: inputOf(event),
        output: undefined,
        call: index,
        return: Infinity,
        outcome: 'info',
      });
      continue;
    }
    const at = open.get(process);
    const invoked = at === undefined ? undefined : operations[at];
    if (at === undefined || invoked === undefined) {
      throw new RangeError(`line ${index}: process ${process} completes an operation that it did not invoke`);
    }
    open.delete(process);
    const outcome = event.type;
    operations[at] = {
      ...invoked,
      outcome,
      output: outputOf(event),
      return: outcome === 'info' ? Infinity : index,
    };
  }
  return operations;
}

/** Like `toKeyOperations`, but leaves out the keys with appends, which are no registers. */
export function toOperations(events: Iterable<RegisterEvent>): RegisterOperation[] {
  const operations = toKeyOperations(events);
  const lists = appendedKeys(operations);
  return operations.filter(isRegisterOperation).filter(({ input }) => !lists.has(input.key));
}

export function appendedKeys(operations: readonly KeyOperation[]): Set<string> {
  return new Set(operations.filter(({ input }) => input.f === 'append').map(({ input }) => input.key));
}

export function isRegisterOperation(operation: KeyOperation): operation is RegisterOperation {
  return operation.input.f !== 'append';
}

/** Checks whether the history is linearizable, with one register per key. */
export function checkRegisters(events: Iterable<RegisterEvent>, options?: CheckOptions): CheckResult {
  return checkOperations(registersModel, toOperations(events), options);
}

/**
 * Returns the model input of an operation. Its `fail` and `info` events carry the same input as its
 * invocation.
 */
export function inputOf(event: Exclude<RegisterEvent, { readonly type: 'ok' }>): KeyOperation['input'] {
  const { key } = event;
  switch (event.f) {
    case 'read':
      return { f: 'read', key };
    case 'write':
    case 'append':
      return { f: event.f, key, value: event.value };
    case 'cas':
      return { f: 'cas', key, from: event.value.from, to: event.value.to };
  }
}

/** Returns the model output of an operation, or undefined if it did not succeed. */
export function outputOf(event: RegisterEvent): RegisterOutput<string | null> | undefined {
  if (event.type !== 'ok') return undefined;
  switch (event.f) {
    case 'read':
      return { value: event.value };
    case 'write':
    case 'append':
      return {};
    case 'cas': {
      const { swapped, value } = event.value;
      return value === undefined ? { swapped } : { swapped, value };
    }
  }
}
