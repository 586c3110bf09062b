/** Reads the operations of a history from files. */
import { EtcdReader } from '../formats/etcd.ts';
import { Pairing, type Translator } from '../formats/event.ts';
import { EventReader, formatOf, describeIgnored } from '../formats/event-reader.ts';
import { RecordingOrder } from '../formats/recording-order.ts';
import { HistoryError, type Operation } from '../operation.ts';
import type { Arguments } from './arguments.ts';
import { withKeyedHint } from './keyed-hint.ts';
import { type Chunks, textChunksOf } from './read-text.ts';

/** A parsed history, with the timestamps and client names that explanations use. */
export interface ReadHistory {
  readonly history: readonly Operation[];
  /**
   * Converts an operation's `call` or `return` to nanoseconds, or to `undefined` if the event has no
   * timestamp.
   */
  readonly timeOf: (position: number) => number | undefined;
  /** Maps process numbers back to client names, for files that identify their clients by name. */
  readonly names: ReadonlyMap<number, string>;
  /** Warnings about the file, printed below the verdict. */
  readonly warnings: readonly string[];
  /**
   * Returns the history with events of equal timestamps reordered. Returns `undefined` if the order of the
   * lines is certainly right.
   */
  readonly inOtherOrder?: () => readonly Operation[] | undefined;
  /** Returns the history in timestamp order, if the timestamps contradict the line order. */
  readonly inTimeOrder?: () => readonly Operation[] | undefined;
}

/** Reads a history of events and translates them into a model's inputs and outputs. */
export async function readHistory(
  { files: [file = '-'], format, keyed }: Arguments,
  translator: Translator<unknown, unknown>,
  standardInput: Chunks,
): Promise<ReadHistory> {
  const order = new RecordingOrder();
  const pairing = new Pairing(translator);
  let reader: EventReader | undefined;
  for await (const chunk of textChunksOf(file, standardInput)) {
    if (reader === undefined && !/\S/.test(chunk)) continue;
    reader ??= new EventReader({ format: format ?? formatOf(file, chunk), hasKeys: keyed }, (event) => {
      if (reader?.hasWholeOperations === true) order.times.push(event.time);
      else order.add(event.process, event.time, event.index);
      try {
        pairing.add(event);
      } catch (error) {
        throw withKeyedHint(error, event, translator, keyed);
      }
    });
    reader.add(chunk);
  }
  if (reader === undefined) throw emptyHistory();
  const cutOff = reader.end();
  const { times } = order;
  const { names, unread } = reader;
  const warnings = cutOff === undefined ? [] : [cutOff];
  if (unread.size > 0) {
    warnings.push(`${describeIgnored(unread)} A field that identifies the object must be named "key".`);
  }
  if (reader.timeWarning !== undefined) warnings.push(reader.timeWarning);
  const history = pairing.operations;
  // Converts an event's position to its timestamp. An operation that never returned has the position Infinity
  // as its `return`, and keeps that value.
  const timeOf = (event: number) => times[event] ?? event;
  const inTime = () =>
    history.map((each) => ({ ...each, call: timeOf(each.call), return: timeOf(each.return) }));
  if (!reader.hasWholeOperations) {
    if (!order.isConfirmed && (reader.mayHaveOtherTime || times.some((time) => time !== undefined))) {
      warnings.push(
        'The order of the lines was used as the order of the events. If that is wrong, give every event a timestamp in a field named "time".',
      );
    }
    if (!order.isJoined) {
      const inOtherOrder = () => order.withEarlyCalls(history);
      const inTimeOrder = () => (order.isContradictedBy(history) ? inTime() : undefined);
      return { history, timeOf: (position) => times[position], names, warnings, inOtherOrder, inTimeOrder };
    }
    warnings.push(
      'The file concatenates the logs of several clients, so the events were ordered by their timestamps.',
    );
  }
  return { history: inTime(), timeOf: (position) => position, names, warnings };
}

/** Reads requests in the format of etcd's robustness tests, in which `call` and `return` are timestamps. */
export async function readRequests({ files }: Arguments, standardInput: Chunks): Promise<ReadHistory> {
  const reader = new EtcdReader();
  for (const name of files) {
    reader.begin(name === '-' ? 'standard input' : name);
    for await (const chunk of textChunksOf(name, standardInput)) reader.add(chunk);
  }
  const history = reader.finish();
  if (history.length === 0) throw emptyHistory();
  return { history, timeOf: (position) => position, names: new Map(), warnings: [] };
}

function emptyHistory(): HistoryError {
  return new HistoryError(
    'bad-format',
    'The history is empty. Nothing was checked: was it recorded elsewhere?',
  );
}
