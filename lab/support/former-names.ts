/**
 * Names that released versions had for things that have other names now. They stand in scripts, rubrics and
 * replay commands, and keep their meaning.
 */

/** By their former names, the mutants that do the same. */
export const formerMutants: ReadonlyMap<string, string> = new Map([
  ['acknowledges-when-appended', 'early-ack'],
  ['believes-torn-writes', 'keeps-torn-writes'],
  ['commits-what-the-union-holds', 'commits-what-union-holds'],
  // It forgot its vote within a term, and not, as `forgets-vote`, when it was started again.
  ['forgets-its-vote', 'votes-twice'],
  ['is-elected-by-half', 'elected-by-half'],
  ['is-elected-by-the-union', 'elected-by-union'],
  ['no-sessions', 'applies-twice'],
  ['reads-alone', 'stale-reads'],
  ['refuses-what-is-out', 'denies-appended'],
  // Not `never-flushes`: this mutant did flush everything in the end.
  ['speaks-before-disk', 'says-done-early'],
  ['truncates-always', 'always-truncates'],
  ['truncates-never', 'never-truncates'],
]);

/** Mutants that no other one replaces. */
export const goneMutants: ReadonlySet<string> = new Set([
  'counts-new-quorum-late',
  'enters-configurations-late',
]);

/** By their former names, the sections of docs/contract.md. */
export const formerSections: ReadonlyMap<string, string> = new Map([
  ['what-the-lab-believes', 'outcomes'],
  ['what-is-held-against-it', 'promises'],
  ['what-else-a-run-asks-for', 'the-cluster-as-a-whole'],
]);

/** By test case, the rules that it belonged to in a release. Their names still select it, in `--only` and in rubrics. */
export const formerRulesOfCases: ReadonlyMap<string, readonly string[]> = new Map([
  ['configuration-survives-restart', ['log-remembered']],
  ['replaced-configuration-not-in-force', ['log-matching']],
  ['restart-commits-no-configuration', ['log-matching']],
]);
