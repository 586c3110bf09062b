import { hash } from 'node:crypto';
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { LabError } from '../lab-error.ts';
import { lockName } from '../lock-name.ts';
import { openOutput } from '../make-folder.ts';
import type { GradedClass } from './work/journal-lines.ts';
import { circumstancesOf, Journal, journalName } from './work/journal.ts';
import { journalKey } from './work/journal-key.ts';

/**
 * Makes the folder for grades, keeps a second grading out of it, and opens its journal for this class.
 * @param cleanup closes the journal, and frees the folder
 * @throws LabError `store` while another grading holds the folder
 */
export async function beginGrading(
  cleanup: AsyncDisposableStack,
  out: string,
  gradedClass: GradedClass,
  say: (line: string) => void,
): Promise<Journal> {
  await openOutput(out);
  const lock = cleanup.use(await lockName(`grade-${hash('sha256', await realpath(out)).slice(0, 32)}`));
  if (lock === undefined)
    throw new LabError(
      'store',
      `another grading is at work in ${out}; wait for it, or name another place with --out.`,
    );
  const circumstances = circumstancesOf(gradedClass);
  const path = join(out, journalName);
  const journal = cleanup.use(await Journal.open({ path, key: await journalKey(), circumstances, say }));
  await journal.begin(gradedClass);
  return journal;
}
