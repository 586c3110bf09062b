/** Names that have changed, and that stored runs, reproducers and rubrics still contain. */

/** Maps the former name of a mutant to the current mutant with the same bug. */
export const formerMutants: ReadonlyMap<string, string> = new Map([
  ['acknowledges-when-appended', 'early-ack'],
  ['believes-torn-writes', 'keeps-torn-writes'],
  ['commits-what-the-union-holds', 'commits-what-union-holds'],
  // `forgets-its-vote` does not map to the similarly named `forgets-vote`, which loses its vote in a restart.
  // The old mutant forgot its vote while running.
  ['forgets-its-vote', 'votes-twice'],
  ['is-elected-by-half', 'elected-by-half'],
  ['is-elected-by-the-union', 'elected-by-union'],
  ['no-sessions', 'applies-twice'],
  ['reads-alone', 'stale-reads'],
  ['refuses-what-is-out', 'denies-appended'],
  // `speaks-before-disk` does not map to `never-flushes`: the old mutant flushed late, but it did flush.
  ['speaks-before-disk', 'says-done-early'],
  ['truncates-always', 'always-truncates'],
  ['truncates-never', 'never-truncates'],
]);

export function currentMutant(name: string): string {
  return formerMutants.get(name) ?? name;
}

/** Maps the former name of a section of docs/reference/contract.md to its current name. */
export const formerSections: ReadonlyMap<string, string> = new Map([
  ['what-the-lab-believes', 'outcomes'],
  ['what-is-held-against-it', 'promises'],
  ['what-else-a-run-asks-for', 'the-cluster-as-a-whole'],
]);

/** A part or an item of a rubric had `says` in place of `description`. One with both is left for the schema to reject. */
export function migrateDescription(json: unknown): unknown {
  if (typeof json !== 'object' || json === null || !('says' in json) || 'description' in json) return json;
  const { says, ...fields } = json;
  return { ...fields, description: says };
}

/** The entries of a results folder that only the command `drill` wrote. They are still the lab's, and no source code. */
export const formerResultEntries: readonly string[] = ['drill-mistakes', 'drill.json'];

/**
 * Maps a test case to the Raft rules under which an earlier release listed that test case. If `--only` or a
 * grading rubric names one of those rules, the test case is still selected.
 */
export const formerRulesOfCases: ReadonlyMap<string, readonly string[]> = new Map([
  ['configuration-survives-restart', ['log-remembered']],
  ['replaced-configuration-not-in-force', ['log-matching']],
  ['restart-commits-no-configuration', ['log-matching']],
]);

/**
 * An image that the lab built from a Dockerfile got a new tag after every change. So in a saved failure, any tag in
 * the lab's repository stands for the tag that the node has now.
 */
export function currentImage(stored: string, current: string, repository: string): string {
  return [stored, current].every((image) => image.startsWith(repository)) ? current : stored;
}
