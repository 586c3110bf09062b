/**
 * Parses Jepsen's `history.txt`: tab-separated process, type, f and value in EDN, and an optional error.
 * `jepsen.log` has the same columns after a log prefix, with unrelated lines in between.
 */
import { HistoryError } from '../operation.ts';
import { valuesIn } from './data-reader.ts';
import type { Records, Take } from './records.ts';

const columns = 4;
/** Matches the start of an event: the process and type columns. */
const beginning = /(?<=^|\s)\S+\s+:(invoke|ok|fail|info)\s/;

export class TextColumns implements Records {
  #line = 0;
  #rest = '';
  #isLog: boolean | undefined;

  get line(): number {
    return this.#line;
  }

  add(chunk: string, take: Take): void {
    const lines = (this.#rest + chunk).split('\n');
    this.#rest = lines.pop() ?? '';
    for (const each of lines) {
      this.#line++;
      const line = each.trim();
      if (line === '') continue;
      const from = line.search(beginning);
      this.#isLog ??= from !== 0;
      if (!this.#isLog) take(parse(line));
      else if (from !== -1) take(parse(line.slice(from)));
    }
  }

  end(): undefined {
    if (this.#rest.trim() === '') return;
    this.#line++;
    // A truncated number would still parse, so an unterminated last line cannot be trusted.
    throw new HistoryError(
      'bad-format',
      'the last line has no newline, so it may be truncated. Add a newline if it is complete, or remove it.',
    );
  }
}

function parse(line: string): unknown {
  const [process, type, f, value, ...more] = valuesIn(line.split('\t', columns).join(' '), 'edn');
  if (value === undefined || more.length > 1) {
    throw new HistoryError('bad-format', 'expected process, type, f and value, separated by tabs.');
  }
  return { process, type, f, value };
}
