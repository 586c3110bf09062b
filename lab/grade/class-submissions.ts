/** Reads a class by the rules with which its output folder was started, so that an upgrade changes no grade. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { someNames } from '../prepare/file-names.ts';
import { gradedSoFar, type ClassRubricOptions } from './class-rubric.ts';
import { readClass, type ClassOptions, type FoundClass } from './submission/find-submissions.ts';
import { journalName } from './work/journal.ts';

export async function classSubmissions(
  directory: string,
  options: ClassOptions & ClassRubricOptions,
): Promise<FoundClass> {
  const { out, regrade = false, logLine } = options;
  if (regrade || !(await wasChosenByName(out))) return readClass(directory, options);
  const kept = await readClass(directory, { ...options, byName: true });
  // The current rules may refuse a folder that the earlier ones accepted.
  const current = await readClass(directory, { ...options, share: undefined }).catch(() => undefined);
  const digests = new Map(current?.submissions.map(({ id, digest, doubt }) => [id, doubt ?? digest]));
  const affected = kept.submissions
    .filter(({ id, digest }) => digests.get(id) !== digest)
    .map(({ id }) => id);
  if (affected.length > 0)
    logLine(
      `This class keeps the choice of files with which it was first graded. The lab would now grade other files, or request a review, for ${someNames(affected)}. To see that choice, add --list --regrade. To adopt it, add --regrade.`,
    );
  return kept;
}

async function wasChosenByName(out: string): Promise<boolean> {
  // Reading a journal creates the signing key, which `--list` has no use for.
  if (!existsSync(join(out, journalName))) return false;
  const { gradedClass, jobs } = await gradedSoFar(out);
  return gradedClass?.submissions.some(({ byContent }) => byContent !== true) ?? jobs.length > 0;
}
