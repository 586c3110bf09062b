/** Reads the operations of a history from files. */
import { createReadStream } from 'node:fs';
import { decodePieces } from '../formats/decode-text.ts';
import { EtcdReader } from '../formats/etcd.ts';
import { Pairing, type Words } from '../formats/event.ts';
import { EventReader, formatOf, notRead } from '../formats/event-reader.ts';
import { RecordingOrder } from '../formats/recording-order.ts';
import { HistoryError, type Operation } from '../operation.ts';
import type { Arguments } from './arguments.ts';
import { withKeyedHint } from './keyed-hint.ts';
import { type Chunks, unpacked } from './unpack.ts';

/** Larger pieces are read no faster. */
const pieceBytes = 1 << 22;

/** A history, with the times and names by which explanations speak of its operations. */
export interface ReadHistory {
  readonly history: readonly Operation[];
  /** The time of a position in nanoseconds, if it has one. */
  readonly timeOf: (position: number) => number | undefined;
  /** The names of clients, by the numbers that stand for them. */
  readonly names: ReadonlyMap<number, string>;
  /** Warnings about the file, printed below the verdict. */
  readonly remarks: readonly string[];
  /** The same in another order, if the lines leave it open. */
  readonly inOtherOrder?: () => readonly Operation[] | undefined;
  /** The same in the order of its times, if these contradict the lines. */
  readonly inTimeOrder?: () => readonly Operation[] | undefined;
}

/** The text of a file in pieces, or of standard input. */
function piecesOf(file: string, standardInput: Chunks): AsyncGenerator<string> {
  const name = file === '-' ? 'standard input' : file;
  const chunks =
    file === '-' ? standardInput : (createReadStream(file, { highWaterMark: pieceBytes }) as Chunks);
  return decodePieces(unpacked(chunks, name), name);
}

/** Reads a history of events, in the words of a model. */
export async function readHistory(
  { files: [file = '-'], format, keyed }: Arguments,
  words: Words<unknown, unknown>,
  standardInput: Chunks,
): Promise<ReadHistory> {
  const order = new RecordingOrder();
  const pairing = new Pairing(words);
  let reader: EventReader | undefined;
  for await (const piece of piecesOf(file, standardInput)) {
    if (reader === undefined && !/\S/.test(piece)) continue;
    reader ??= new EventReader({ format: format ?? formatOf(file, piece), hasKeys: keyed }, (event) => {
      if (reader?.hasWholeOperations === true) order.times.push(event.time);
      else order.add(event.process, event.time, event.index);
      try {
        pairing.add(event);
      } catch (error) {
        throw withKeyedHint(error, event, words, keyed);
      }
    });
    reader.add(piece);
  }
  if (reader === undefined) throw emptyHistory();
  const cutOff = reader.end();
  const { times } = order;
  const { names, unread } = reader;
  const remarks = cutOff === undefined ? [] : [cutOff];
  if (unread.size > 0) {
    remarks.push(`${notRead(unread)} What tells objects apart must have the name "key".`);
  }
  if (reader.timeRemark !== undefined) remarks.push(reader.timeRemark);
  const history = pairing.operations;
  // An operation that never ended has no event at its end.
  const timeOf = (event: number) => times[event] ?? event;
  const inTime = () =>
    history.map((each) => ({ ...each, call: timeOf(each.call), return: timeOf(each.return) }));
  if (!reader.hasWholeOperations) {
    if (!order.isConfirmed && (reader.mayHaveOtherTime || times.some((time) => time !== undefined))) {
      remarks.push(
        'The order of the lines was taken as the order of the events. If it is not, give every event its time in a field called "time".',
      );
    }
    if (!order.isJoined) {
      const inOtherOrder = () => order.withEarlyCalls(history);
      const inTimeOrder = () => (order.isContradictedBy(history) ? inTime() : undefined);
      return { history, timeOf: (position) => times[position], names, remarks, inOtherOrder, inTimeOrder };
    }
    remarks.push(
      'The file has the logs of several clients, one after the other: their times tell the order.',
    );
  }
  return { history: inTime(), timeOf: (position) => position, names, remarks };
}

/** Reads requests as etcd records them. Their positions are times. */
export async function readRequests({ files }: Arguments, standardInput: Chunks): Promise<ReadHistory> {
  const reader = new EtcdReader();
  for (const name of files) {
    reader.begin(name === '-' ? 'standard input' : name);
    for await (const piece of piecesOf(name, standardInput)) reader.add(piece);
  }
  const history = reader.finish();
  if (history.length === 0) throw emptyHistory();
  return { history, timeOf: (position) => position, names: new Map(), remarks: [] };
}

function emptyHistory(): HistoryError {
  return new HistoryError(
    'bad-format',
    'The history is empty. Nothing was checked: was it recorded elsewhere?',
  );
}
