/**
 * Extracts a history from Porcupine's HTML visualization. The tests of MIT's distributed systems course save
 * only this visualization when they find a non-linearizable history. The operations are parsed from their
 * labels, in the format of that course's key-value model.
 */
import { formatValue } from '../format-value.ts';
import { HistoryError } from '../operation.ts';
import type { Records, Take } from './records.ts';

interface Bar {
  readonly ClientId: number;
  readonly Start: number;
  readonly End: number;
  /** Missing in visualizations from older versions of Porcupine. */
  readonly OriginalStart?: string;
  readonly OriginalEnd?: string;
  readonly Description: string;
}

interface Partition {
  readonly History: readonly Bar[];
}

const sentence = /^(get|put|append)\('(.*?)'(?:, '(.*)')?\)(?: -> '(.*)')?$/s;

export class PorcupinePicture implements Records {
  readonly line = 1;
  #text = '';

  add(chunk: string): void {
    this.#text += chunk;
  }

  end(take: Take): undefined {
    const data = /^\s*const data = ([{[].*[}\]])/m.exec(this.#text)?.[1];
    if (data === undefined) throw bad('this HTML page is not a Porcupine visualization');
    const picture = JSON.parse(data) as readonly Partition[] | { readonly Partitions: readonly Partition[] };
    const partitions = 'Partitions' in picture ? picture.Partitions : picture;
    for (const each of partitions.flatMap(({ History }) => History)) {
      const [, f, key, put, got] = sentence.exec(each.Description) ?? [];
      if (f === undefined) {
        throw bad(
          `the visualization contains ${formatValue(each.Description)}, but only get, put and append are supported`,
        );
      }
      const [start, end] = [each.OriginalStart ?? each.Start, each.OriginalEnd ?? each.End];
      take({ process: each.ClientId, f, key, value: put ?? got, start, end });
    }
  }
}

function bad(problem: string): HistoryError {
  return new HistoryError('bad-format', `${problem}. Record the history itself.`);
}
