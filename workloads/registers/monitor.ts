/**
 * Checks client events as they are recorded, and reports the first one that makes the history
 * non-linearizable.
 */
import { Monitor } from 'porcupine-ts';
import { inputOf, outputOf, type RegisterEvent, registersModel } from './check.ts';

/**
 * A violation found during a run. The history of `key` is linearizable before the event with index `event`,
 * but not once that event is included.
 */
export interface LiveViolation {
  readonly key: string;
  readonly event: number;
  /** The index of the operation's invocation, which the checker uses as its id. */
  readonly operation: number;
}

export interface RegistersMonitor {
  /**
   * Processes the next event, in recording order.
   * @returns the violation, only for the first event that causes one
   * @throws RangeError if a process completes an operation that it did not invoke
   */
  see(event: RegisterEvent): LiveViolation | undefined;
}

/**
 * Returns an online checker with bounded memory, which uses the same model as `checkRegisters`. Every
 * violation that the monitor reports is also found by `checkRegisters`, but the monitor can miss some. It
 * stops checking a key if a value is written again while the earlier write is still readable, or at an append.
 */
export function registersMonitor(): RegistersMonitor {
  const monitor = new Monitor(registersModel);
  const lists = new Set<string>();
  /** Maps each process to the index of the event that invoked its open operation. */
  const open = new Map<number, number>();
  let found = false;
  return {
    see: (event) => {
      const { process, index, key } = event;
      if (lists.has(key)) return undefined;
      if (event.type === 'invoke') {
        const input = inputOf(event);
        open.set(process, index);
        if (input.f === 'append') lists.add(key);
        else monitor.invoke(index, input);
        return undefined;
      }
      const invoked = open.get(process);
      if (invoked === undefined) {
        throw new RangeError(
          `line ${index}: process ${process} completes an operation that it did not invoke`,
        );
      }
      open.delete(process);
      const verdict = monitor.complete(invoked, event.type, outputOf(event));
      if (found || verdict.verdict !== 'illegal') return undefined;
      found = true;
      return { key: verdict.key, event: index, operation: verdict.completing };
    },
  };
}
