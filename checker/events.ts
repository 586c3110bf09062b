/** A history as Porcupine-style events: calls and returns in recording order. */
import { HistoryError, openOperation, type Operation, type Outcome, withEnd } from './operation.ts';
import { isOutcome, wrongOutcome } from './validate.ts';

export interface CallEvent<Input> {
  readonly kind: 'call';
  /** Unique per operation. The matching return event has the same id. */
  readonly id: number;
  readonly process: number;
  readonly input: Input;
}

export interface ReturnEvent<Output> {
  readonly kind: 'return';
  readonly id: number;
  /** `undefined` unless the outcome is `ok`. */
  readonly output: Output | undefined;
  /** Default: `ok`. */
  readonly outcome?: Outcome;
}

export type OperationEvent<Input, Output> = CallEvent<Input> | ReturnEvent<Output>;

/**
 * Pairs call and return events into operations, sorted by call. Each event's index serves as its time. A call
 * without a return gets the outcome `info`.
 * @throws HistoryError if two calls have the same id, a return has no call, or an event has an invalid kind.
 */
export function toOperations<Input, Output>(
  events: readonly OperationEvent<Input, Output>[],
): Operation<Input, Output>[] {
  const operations: Operation<Input, Output>[] = [];
  /** Maps each id to the operation's index, and to whether the operation has returned. */
  const places = new Map<number, { readonly at: number; returned: boolean }>();
  for (const [index, event] of events.entries()) {
    const place = places.get(event.id);
    if (event.kind === 'call') {
      if (place !== undefined) {
        throw new HistoryError(
          'repeated-id',
          `Event ${index} calls operation ${event.id} again: give each operation its own id.`,
        );
      }
      places.set(event.id, { at: operations.length, returned: false });
      operations.push(openOperation(event.id, event.process, event.input, index));
      continue;
    }
    const { outcome = 'ok', output } = event;
    const kind: string = event.kind;
    if (kind !== 'return') {
      throw new HistoryError(
        'bad-format',
        `Event ${index} has the kind ${kind}: it must be "call" or "return".`,
      );
    }
    if (!isOutcome(outcome)) throw wrongOutcome(outcome, `Event ${index}`);
    const operation = place === undefined ? undefined : operations[place.at];
    if (place === undefined || operation === undefined || place.returned) {
      throw new HistoryError(
        'bad-position',
        `Event ${index} returns operation ${event.id}, which is not open: put its call before it, and return it once.`,
      );
    }
    place.returned = true;
    if (outcome === 'info') continue;
    operations[place.at] = withEnd(operation, outcome, outcome === 'ok' ? output : undefined, index);
  }
  return operations;
}
