/** Reads histories that are in memory as a whole. */
import { HistoryError } from '../operation.ts';
import type { HistoryEvent } from './event.ts';
import { EventReader, type ReadOptions } from './event-reader.ts';

/**
 * JSON lines: `{"process": 3, "type": "invoke", "f": "write", "key": "x", "value": "a", …}`, one event a line.
 * Lines of a nemesis or an observer are left out, and fields that decide nothing. A client that has a name in the
 * place of a number gets a number below 0.
 */
export function parseJsonLines(text: string): HistoryEvent[] {
  return parse(text, { format: 'jsonl' });
}

/**
 * Jepsen's EDN: `{:process 0, :type :invoke, :f :write, :value [1 5]}`. A value `[key value]`, as Jepsen's
 * independent keys are written, is taken apart if `hasKeys`.
 */
export function parseEdn(text: string, hasKeys = false): HistoryEvent[] {
  return parse(text, { format: 'edn', hasKeys });
}

function parse(text: string, options: ReadOptions): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const reader = new EventReader(options, ({ process, type, f, value = null, key, time }) => {
    const named = key === undefined ? {} : { key };
    events.push({ process, type, f, value, ...named, ...(time !== undefined && { time }) });
  });
  reader.add(text);
  const cutOff = reader.end();
  if (cutOff !== undefined) throw new HistoryError('bad-format', cutOff);
  if (reader.hasWholeOperations) {
    throw new HistoryError('bad-format', 'Each line is a whole operation. Give them to checkOperations.');
  }
  return events;
}
