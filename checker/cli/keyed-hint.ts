/** Appends a hint to a parse error if adding or removing the `--keyed` flag would make the event valid. */
import type { Translator } from '../formats/event.ts';
import { keyAndValue, type ReadEvent } from '../formats/event-reader.ts';
import { HistoryError } from '../operation.ts';

export function withKeyedHint(
  error: unknown,
  { type, f, key, value }: ReadEvent,
  translator: Translator<unknown, unknown>,
  isKeyed: boolean,
): unknown {
  if (!(error instanceof HistoryError) || error.code === 'bad-position') return error;
  const fits = (other: unknown): boolean => {
    try {
      if (type === 'invoke') translator.input({ f, value: other });
      else translator.output({ f, value: other }, other);
      return true;
    } catch {
      return false;
    }
  };
  const hinted = (hint: string) => new HistoryError(error.code, `${error.message} ${hint}`);
  if (isKeyed) {
    // `--keyed` split the event's value, a pair, into `key` and `value`. Test whether the original pair would
    // be valid. Its first element may have been a list, but `key` is always a string. So also try `[value,
    // value]` as a stand-in.
    const isWhole = fits([key, value]) || fits([value, value]);
    return isWhole
      ? hinted('Its first element was treated as a key. If the values have no keys, leave out --keyed.')
      : error;
  }
  const parts = key === undefined ? keyAndValue(f, value) : undefined;
  return parts !== undefined && fits(parts.value)
    ? hinted('If values begin with their key, add --keyed.')
    : error;
}
