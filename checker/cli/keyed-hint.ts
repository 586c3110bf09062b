/** Names `--keyed` in the error for a value that the model would take if the option were added, or left out. */
import type { Words } from '../formats/event.ts';
import { keyAndValue, type ReadEvent } from '../formats/event-reader.ts';
import { HistoryError } from '../operation.ts';

export function withKeyedHint(
  error: unknown,
  { type, f, key, value }: ReadEvent,
  words: Words<unknown, unknown>,
  isKeyed: boolean,
): unknown {
  if (!(error instanceof HistoryError) || error.code === 'bad-position') return error;
  const fits = (other: unknown): boolean => {
    try {
      if (type === 'invoke') words.input({ f, value: other });
      else words.output({ f, value: other }, other);
      return true;
    } catch {
      return false;
    }
  };
  const hinted = (hint: string) => new HistoryError(error.code, `${error.message} ${hint}`);
  if (isKeyed) {
    // The key is text by now, so a first part that was a list is replaced by one like the second.
    const isWhole = fits([key, value]) || fits([value, value]);
    return isWhole
      ? hinted('Its first part was taken as a key; if the values have none, leave out --keyed.')
      : error;
  }
  const parts = key === undefined ? keyAndValue(f, value) : undefined;
  return parts !== undefined && fits(parts.value)
    ? hinted('If values begin with their key, add --keyed.')
    : error;
}
