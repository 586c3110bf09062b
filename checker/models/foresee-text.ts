/**
 * Prunes the search for a key whose value is a string that clients append to. The appended tokens are unique,
 * such as `x 3 17 y`, and are called marks. A mark is appended only once, so every read that contains the
 * mark must show the same prefix before the mark. The search therefore need not try appending the mark to any
 * other prefix.
 */
import { deadline, type Operation } from '../operation.ts';

/** An operation on a string: `get` returns it, and the others may overwrite it or append to it. */
type TextOperation = Operation<
  { readonly f: string; readonly value?: string },
  { readonly value?: string | null }
>;

/**
 * Returns a predicate that rejects a string if the string already contradicts some read, whatever is appended
 * later.
 */
export function foreseeText(operations: readonly TextOperation[]): (state: string | null) => boolean {
  const writers = writersOf(operations);
  const marks = marksOf([...writers.keys()]);
  if (marks === undefined) return () => true;
  /** Maps each mark that a read returned to the prefix of that read's string that ends with the mark. */
  const grown = new Map<string, string>();
  // Process the latest reads first. Most earlier reads are prefixes of a later read, and so add no
  // information.
  for (const { input, outcome, output, return: end } of operations.toReversed()) {
    const text = input.f === 'get' && outcome === 'ok' ? output?.value : undefined;
    if (text == null) continue;
    const lastMark = text.slice(marks.lastFrom(text));
    if ((writers.get(lastMark)?.call ?? -Infinity) > end) return () => false;
    if (grown.get(lastMark) === text) continue;
    let [from, latestCall] = [0, -Infinity];
    for (const to of marks.ends(text)) {
      const mark = text.slice(from, to);
      from = to;
      const writer = writers.get(mark);
      if (writer == null) continue;
      // The order of the marks contradicts real time: this mark's append returned before the append of a
      // preceding mark was invoked.
      if (deadline(writer) < latestCall) return () => false;
      latestCall = Math.max(latestCall, writer.call);
      const until = text.slice(0, to);
      // Two reads show different prefixes before the same mark, which no linearization allows.
      if ((grown.get(mark) ?? until) !== until) return () => false;
      grown.set(mark, until);
    }
  }
  return (state) => {
    if (state === null) return true;
    const expected = grown.get(state.slice(marks.lastFrom(state)));
    return expected === undefined || expected === state;
  };
}

/**
 * Maps each written value to the only operation that may have written it, or to null if several operations
 * may have.
 */
function writersOf(operations: readonly TextOperation[]): ReadonlyMap<string, TextOperation | null> {
  const writers = new Map<string, TextOperation | null>();
  for (const operation of operations) {
    const { value } = operation.input;
    if (operation.outcome === 'fail' || value === undefined) continue;
    writers.set(value, writers.has(value) ? null : operation);
  }
  return writers;
}

/** Splits a string into marks. */
interface Marks {
  /** Returns the end offset of each mark. */
  readonly ends: (text: string) => readonly number[];
  /** Returns the start offset of the last mark. */
  readonly lastFrom: (text: string) => number;
}

/**
 * Returns functions that split a string into the marks in `written`. Splitting needs a delimiter: a character
 * that starts every mark, or ends every mark, and occurs nowhere else. Returns `undefined` if there is no
 * delimiter, since two concatenated marks could then look like a third.
 */
function marksOf(written: readonly string[]): Marks | undefined {
  const [some = ''] = written;
  const first = some.charAt(0);
  if (first !== '' && written.every((mark) => mark.lastIndexOf(first) === 0)) {
    return {
      ends: (text) => [...indicesOf(first, text).slice(1), text.length],
      lastFrom: (text) => Math.max(0, text.lastIndexOf(first)),
    };
  }
  const last = some.charAt(some.length - 1);
  if (last !== '' && written.every((mark) => mark !== '' && mark.indexOf(last) === mark.length - 1)) {
    return {
      ends: (text) => indicesOf(last, text).map((index) => index + 1),
      lastFrom: (text) => text.lastIndexOf(last, text.length - 2) + 1,
    };
  }
  return undefined;
}

function indicesOf(character: string, text: string): number[] {
  const indices: number[] = [];
  for (let index = text.indexOf(character); index >= 0; index = text.indexOf(character, index + 1)) {
    indices.push(index);
  }
  return indices;
}
