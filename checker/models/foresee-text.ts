/**
 * Prunes the search for a key whose value is a string that clients append to. Each append adds a unique
 * substring, which this file calls a mark. Suppose that a read returned "a;b;c;". Then "c;" was appended when
 * the value was "a;b;", so the search need not try that append in any other state.
 */
import { deadline, type Operation } from '../operation.ts';

/** An operation on a string: `get` returns it, and the others may overwrite it or append to it. */
type TextOperation = Operation<
  { readonly f: string; readonly value?: string },
  { readonly value?: string | null }
>;

/**
 * Returns a predicate that tells whether a value of the key is worth exploring. It returns false if the value
 * already contradicts a read, and no later append can fix that.
 */
export function foreseeText(operations: readonly TextOperation[]): (state: string | null) => boolean {
  const writers = writersOf(operations);
  const marks = marksOf([...writers.keys()]);
  if (marks === undefined) return () => true;
  /**
   * Maps each appended substring to the key's value right after that append, as shown by a read. For example,
   * a read of "a;b;c;" maps "b;" to "a;b;".
   */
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
      // The read contradicts real time: it shows substring A before substring B, but the append of B returned
      // before the append of A was invoked.
      if (deadline(writer) < latestCall) return () => false;
      latestCall = Math.max(latestCall, writer.call);
      const until = text.slice(0, to);
      // Two reads disagree about the text that precedes this substring. The substring was appended only once,
      // so no linearization allows that.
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

/** Splits a string into the substrings that clients appended ("marks"): "a;b;" into "a;" and "b;". */
interface Marks {
  /** Returns the offset in `text` at which each appended substring ends. */
  readonly ends: (text: string) => readonly number[];
  /** Returns the offset in `text` at which the last appended substring starts. */
  readonly lastFrom: (text: string) => number;
}

/**
 * Returns functions that split a string into the appended substrings. This needs a delimiter, like the ";" in
 * "a;b;". The delimiter must be the first character of every substring, or the last of every substring, and
 * occur nowhere else. Without one, the split could be ambiguous, so the result is `undefined`.
 * @param written all substrings that clients appended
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
