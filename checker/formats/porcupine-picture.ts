/**
 * The picture that Porcupine draws of a history. The tests of MIT's courses leave nothing else of one that is not
 * linearizable. It has each operation as a sentence, in the words of their key-value models.
 */
import { inWords } from '../in-words.ts';
import { HistoryError } from '../operation.ts';
import type { Records, Take } from './records.ts';

interface Bar {
  readonly ClientId: number;
  readonly Start: number;
  readonly End: number;
  /** Missing in older pictures. */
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

  add(piece: string): void {
    this.#text += piece;
  }

  end(take: Take): undefined {
    const data = /^\s*const data = ([{[].*[}\]])/m.exec(this.#text)?.[1];
    if (data === undefined) throw bad('this page is no picture of a history that Porcupine drew');
    const picture = JSON.parse(data) as readonly Partition[] | { readonly Partitions: readonly Partition[] };
    const partitions = 'Partitions' in picture ? picture.Partitions : picture;
    for (const each of partitions.flatMap(({ History }) => History)) {
      const [, f, key, put, got] = sentence.exec(each.Description) ?? [];
      if (f === undefined) {
        throw bad(
          `the picture has ${inWords(each.Description)}, and only get, put and append are read from one`,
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
