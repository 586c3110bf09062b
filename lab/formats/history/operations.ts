/**
 * Pairs each client invocation with its completion. Most properties and all charts are built on these pairs.
 */
import { LabError } from '../../support/lab-error.ts';
import type { ClientEvent, HistoryEvent } from './history.ts';

export interface Operation {
  readonly process: number;
  readonly f: ClientEvent['f'];
  readonly key: string;
  readonly invoke: ClientEvent;
  /** Undefined if the run ended first, in which case the outcome is `info`. */
  readonly completion: ClientEvent | undefined;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly startNs: number;
  /** When the client received the response or gave up. `Infinity` if the run ended first. */
  readonly endNs: number;
}

/** Begins the keys that the lab writes for its own checks. A scenario cannot name one. */
export const ownKeyPrefix = 'raft-lab-';

export function isClientEvent(event: HistoryEvent): event is ClientEvent {
  return typeof event.process === 'number';
}

/** Returns whether the event invokes an operation that a user's test chose. */
export function isScripted(event: HistoryEvent): boolean {
  return isClientEvent(event) && event.scripted === true;
}

/**
 * Returns whether the event completes a successful write. A compare-and-set that did not match writes
 * nothing.
 */
export function hasWritten(event: ClientEvent | undefined): boolean {
  return event?.type === 'ok' && event.f !== 'read' && (event.f !== 'cas' || event.value.swapped);
}

/** Returns the value that the operation tried to write, or undefined for a read. */
export function valueToWrite({ invoke }: Operation): string | undefined {
  if (invoke.type !== 'invoke') return undefined;
  if (invoke.f === 'write' || invoke.f === 'append') return invoke.value;
  return invoke.f === 'cas' ? invoke.value.to : undefined;
}

/**
 * Returns the operations in invocation order.
 * @throws LabError `store` if a process has two pending operations, completes one that it did not invoke, or
 * continues after an `info`
 */
export function pairOperations(history: readonly HistoryEvent[]): Operation[] {
  const paired: { invoke: ClientEvent; completion: ClientEvent | undefined }[] = [];
  const open = new Map<number, number>();
  const retired = new Set<number>();
  for (const event of history) {
    if (!isClientEvent(event)) continue;
    const { process } = event;
    if (event.type === 'invoke') {
      if (open.has(process)) throw malformed(event, 'invokes an operation while its previous one is pending');
      if (retired.has(process)) throw malformed(event, 'is reused after one of its operations ended as info');
      open.set(process, paired.length);
      paired.push({ invoke: event, completion: undefined });
      continue;
    }
    const at = open.get(process);
    const pair = at === undefined ? undefined : paired[at];
    if (pair === undefined) throw malformed(event, 'completes an operation that it did not invoke');
    if (pair.invoke.f !== event.f || pair.invoke.key !== event.key)
      throw malformed(
        event,
        `completes a ${event.f} of ${event.key} but invoked ${pair.invoke.f} of ${pair.invoke.key}`,
      );
    pair.completion = event;
    open.delete(process);
    if (event.type === 'info') retired.add(process);
  }
  return paired.map(({ invoke, completion }) => ({
    process: invoke.process,
    f: invoke.f,
    key: invoke.key,
    invoke,
    completion,
    outcome: completion === undefined || completion.type === 'invoke' ? 'info' : completion.type,
    startNs: invoke.time,
    endNs: completion?.time ?? Infinity,
  }));
}

function malformed(event: ClientEvent, what: string): LabError {
  return new LabError(
    'store',
    `history line ${event.index + 1}: process ${event.process} ${what}. The history is corrupt; run the test again.`,
  );
}
