/** Jest's `filter`: selects test files by their tier, and by the variables FAILED, RESUME and CHANGED of make. */
import { relative } from 'node:path';
import { affectedBy, changedFiles, readScripts } from './affected.ts';
import { outcomeOf } from './results.ts';
import { tierOf, tiers } from './tiers.ts';

function filter(files: readonly string[]): { readonly filtered: string[] } {
  const { TIERS = 'short', FAILED, RESUME, CHANGED } = process.env;
  // Some tests start make or Jest themselves.
  for (const name of ['TIERS', 'FAILED', 'RESUME', 'CHANGED', 'TESTS', 'ALL', 'MAKEFLAGS'])
    Reflect.deleteProperty(process.env, name);
  const wanted = tiers.filter(
    (tier) => TIERS.split(' ').includes(tier) || process.argv.some((word) => word.includes(`.${tier}.test`)),
  );
  const inTiers = files.filter((file) => wanted.includes(tierOf(file)));
  const reasons: ((file: string) => boolean)[] = [];
  if (FAILED) reasons.push((file) => outcomeOf(file) === 'failed');
  if (RESUME) reasons.push((file) => outcomeOf(file) !== 'passed');
  if (CHANGED) {
    const affected = affectedBy(changedFiles(CHANGED === '1' ? 'HEAD' : CHANGED), readScripts());
    reasons.push((file) => affected.has(relative('.', file)));
  }
  if (inTiers.length === 0 && files.length > 0)
    process.stderr.write(
      'The matching test files are in other tiers. Give their whole names, or use make test-long.\n',
    );
  if (reasons.length === 0) return { filtered: inTiers };
  const filtered = inTiers.filter((file) => reasons.some((applies) => applies(file)));
  process.stderr.write(`Selected ${filtered.length} of ${inTiers.length} test files.\n`);
  return { filtered };
}

// Jest loads this file with `require`, and calls the result.
export { filter as 'module.exports' };
