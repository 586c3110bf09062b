/**
 * A student whose design is legal can waive a recommendation. The progress stores that beside the steps, so a download
 * from the page has it too.
 */
const prefix = 'waived/';

/** Returns the key in the progress for the name of a test case. Its outcome is `skipped`. */
export function waiverKey(name: string): string {
  return prefix + name;
}

export function waivedIn(keys: Iterable<string>): string[] {
  return [...keys].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
}
