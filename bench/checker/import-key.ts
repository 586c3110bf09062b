/**
 * Stores one key of a lab run in `recorded/NAME.jsonl.gz`, with its values replaced by numbers.
 *
 *     node --conditions=raft-lab:source bench/checker/import-key.ts RUN/history.jsonl KEY NAME
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type RegisterEvent, toOperations } from '@raft-lab/workloads';
import { lineOf } from './history-file.ts';

const [file, key, name] = process.argv.slice(2);
if (file === undefined || key === undefined || name === undefined) {
  throw new RangeError('The arguments are RUN/history.jsonl KEY NAME.');
}

/** The benchmark's register holds 0 until it is written. */
const numbers = new Map<unknown, number>([[null, 0]]);

function numbered(field: string, value: unknown): unknown {
  if (!['value', 'from', 'to'].includes(field)) return value;
  if (!numbers.has(value)) numbers.set(value, numbers.size);
  return numbers.get(value);
}

const events = readFileSync(file, 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as RegisterEvent)
  .filter((event) => event.key === key);
if (events.length === 0) throw new RangeError(`${file} has no operation on the key ${key}.`);
const lines = toOperations(events)
  .filter(({ outcome }) => outcome !== 'fail')
  .map((operation) => `${JSON.stringify(JSON.parse(lineOf(operation), numbered))}\n`);
writeFileSync(join(import.meta.dirname, 'recorded', `${name}.jsonl.gz`), gzipSync(lines.join('')));
