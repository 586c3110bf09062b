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
