const suggestionsMax = 4;

/** Returns the few known names that are most like a mistyped one, for an error message. */
export function similarNames(name: string, known: readonly { readonly name: string }[]): readonly string[] {
  return known
    .map((each) => each.name)
    .toSorted((a, b) => similarity(b, name) - similarity(a, name))
    .slice(0, suggestionsMax);
}

/** Returns the number of letter trigrams of `name` that also occur in `other`. */
function similarity(name: string, other: string): number {
  const trigrams = Array.from(name, (_, at) => name.slice(at, at + 3));
  return trigrams.filter((trigram) => /^[a-z]{3}$/.test(trigram) && other.includes(trigram)).length;
}

/**
 * Returns the known name that `name` is probably a misspelling of, if there is one. Case and punctuation are ignored,
 * so that `--keep-going` finds `keepGoing`. The beginning of a name finds it too.
 */
export function intendedName(name: string, known: readonly string[]): string | undefined {
  const letters = (text: string): string => text.toLowerCase().replaceAll(/[^a-z0-9]/g, '');
  const given = letters(name);
  const editsMax = Math.min(2, Math.floor(given.length / 3));
  const [closest] = known
    // Comparing a very long word is slow, and it resembles no shorter name.
    .filter((each) => given.length <= each.length + editsMax)
    .map((each) => ({ each, edits: editDistance(given, letters(each)) }))
    .filter(({ each, edits }) => edits <= editsMax || (given.length >= 3 && letters(each).startsWith(given)))
    .toSorted((a, b) => a.edits - b.edits);
  return closest?.each;
}

/** Counts the insertions, deletions, replacements and swaps of adjacent letters that turn `a` into `b`. */
function editDistance(a: string, b: string): number {
  const rows: number[][] = [];
  const at = (i: number, j: number): number => (i === 0 || j === 0 ? i + j : (rows[i]?.[j] ?? Infinity));
  for (let i = 1; i <= a.length; i++) {
    const row: number[] = (rows[i] = []);
    for (let j = 1; j <= b.length; j++) {
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row[j] = Math.min(
        at(i - 1, j) + 1,
        at(i, j - 1) + 1,
        at(i - 1, j - 1) + Number(a[i - 1] !== b[j - 1]),
        isSwap ? at(i - 2, j - 2) + 1 : Infinity,
      );
    }
  }
  return at(a.length, b.length);
}
