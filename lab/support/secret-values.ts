/** Finds known secrets in a text, however they are escaped there. */

/** Masking a shorter value everywhere would garble other text. */
const lengthMin = 6;
/** The words of traces and of crash reports, which the lab must still recognize in a node's output. */
const wordsOfNodes = new Set(
  `leader follower candidate learner snapshot snapshotterm entryterm append truncate commit install config command voters
  outgoing begins raft-lab localhost aborted assert assertion backtrace called caused exception failed goroutine keyboardinterrupt memory
  method native overflowed panicked recent running runtime sanitizer serving source terminate terminating thread
  traceback unhandled unknown warning`.split(/\s+/),
);
const unmistakableLengthMin = 16;

/** Whether a value can be masked without its name. Masking a number or a common word would also reveal it. */
export function isDistinctive(value: string): boolean {
  return value.length >= lengthMin && !/^[\d.:\s-]+$/.test(value) && !wordsOfNodes.has(value.toLowerCase());
}

/** Whether a value cannot be one of the lab's own names, words or numbers. */
export function isUnmistakable(value: string): boolean {
  return value.length >= unmistakableLengthMin && /\d/.test(value) && /[a-z]/i.test(value);
}

/** Returns the source of a pattern for these values. The longest comes first, because it may contain another. */
export function patternOf(values: readonly string[]): string {
  const patterns = values
    .toSorted((a, b) => b.length - a.length)
    .map((value) => {
      const pattern = value.toWellFormed().replaceAll(/[^\w-]/gu, spellingsOf);
      return /^[a-z]+$/i.test(value) ? `${pattern}(?![A-Za-z])` : pattern;
    });
  return patterns.join('|');
}

/** Matches a character as it is, as bytes of UTF-8, and escaped for JSON, a shell, HTML or a URL. */
function spellingsOf(character: string): string {
  if (character === '.') return String.raw`\.`;
  const bytes = [...new TextEncoder().encode(character)];
  const spellings = [
    String.raw`\\{0,7}${RegExp.escape(character)}`,
    RegExp.escape(String.fromCharCode(...bytes)),
    String.raw`(?:%[\dA-Fa-f]{2}){${bytes.length}}`,
    String.raw`(?:\\{1,4}u[\dA-Fa-f]{4}){${character.length}}`,
    String.raw`&#?\w{2,8};`,
    ...(character === ' ' ? [String.raw`\+`] : []),
    ...(character === "'" ? [String.raw`'\\''`] : []),
  ];
  return `(?:${[...new Set(character < '\x80' ? spellings.toSpliced(1, 1) : spellings)].join('|')})`;
}
