/** Suggests what a mistyped name should have been. A swap of two adjacent letters counts as one edit. */
import editDistance from 'damerau-levenshtein';

const suggestionsMax = 4;
/** Comparing takes quadratic time, and no known name is this long. */
const lettersMax = 100;

/** Case and punctuation are ignored, so that `--keep-going` finds `keepGoing`. */
const lettersOf = (name: string): string =>
  name
    .toLowerCase()
    .replaceAll(/[^a-z0-9]/g, '')
    .slice(0, lettersMax);

/** Returns the few known names that are most like a mistyped one, for an error message. */
export function similarNames(name: string, known: readonly { readonly name: string }[]): readonly string[] {
  const given = lettersOf(name);
  return known
    .map((each) => {
      const letters = lettersOf(each.name);
      // A name that contains the given one comes first.
      return { each, rank: Number(letters.includes(given)) + editDistance(given, letters).similarity };
    })
    .toSorted((a, b) => b.rank - a.rank)
    .slice(0, suggestionsMax)
    .map(({ each }) => each.name);
}

/** Returns the known name that `name` is probably a misspelling or the beginning of, if there is one. */
export function intendedName(name: string, known: readonly string[]): string | undefined {
  const given = lettersOf(name);
  const editsMax = Math.min(2, Math.floor(given.length / 3));
  const [closest] = known
    .map((each) => ({ each, edits: editDistance(given, lettersOf(each)).steps }))
    .filter(
      ({ each, edits }) => edits <= editsMax || (given.length >= 3 && lettersOf(each).startsWith(given)),
    )
    .toSorted((a, b) => a.edits - b.edits);
  return closest?.each;
}
