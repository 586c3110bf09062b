/** Parses histories that are already in memory. */
import { HistoryError } from '../operation.ts';
import type { HistoryEvent } from './event.ts';
import { EventReader, type ReadOptions } from './event-reader.ts';

/**
 * Parses JSON lines with one event per line: `{"process": 3, "type": "invoke", "f": "write", "key": "x",
 * "value": "a", …}`. Nemesis and observer lines are skipped, as are fields that do not affect the verdict. A
 * client that is identified by a name gets a negative process number.
 */
export function parseJsonLines(text: string): HistoryEvent[] {
  return parse(text, { format: 'jsonl' });
}

/**
 * Parses Jepsen's EDN: `{:process 0, :type :invoke, :f :write, :value [1 5]}`. With `hasKeys`, each value is
 * split as `[key value]`, the form that `jepsen.independent` uses.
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
    throw new HistoryError(
      'bad-format',
      'Each line is a whole operation, not an event. Pass the operations to checkOperations.',
    );
  }
  return events;
}
