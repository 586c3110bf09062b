/** Reads a class by the rules with which its output folder was started, so that an upgrade changes no grade. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { someNames } from '../../hosts/project/file-names.ts';
import { gradedSoFar, type ClassRubricOptions } from './class-rubric.ts';
import { readClass, type ClassOptions, type FoundClass } from './submission/find-submissions.ts';
import { uploadsAmong } from './submission/lms-names.ts';
import type { SubmissionRecord } from './submission/submission.ts';
import { journalName } from './work/journal.ts';

export async function classSubmissions(
  directory: string,
  options: ClassOptions & ClassRubricOptions,
): Promise<FoundClass> {
  const { regrade = false, logLine } = options;
  const kept = regrade ? undefined : await byEarlierRules(directory, options);
  if (kept === undefined) return readClass(directory, options);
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

/** Resolves with undefined unless the journal has a choice that only an earlier release makes. */
async function byEarlierRules(directory: string, options: ClassOptions): Promise<FoundClass | undefined> {
  const { out } = options;
  // Reading a journal creates the signing key, which `--list` has no use for.
  if (!existsSync(join(out, journalName))) return undefined;
  const { gradedClass, jobs } = await gradedSoFar(out);
  if (gradedClass?.submissions.some(({ byContent }) => byContent !== true) ?? jobs.length > 0)
    return readClass(directory, { ...options, byName: true });
  const recorded = gradedClass?.submissions ?? [];
  const autolab = [...uploadsAmong(recorded.map(({ id }) => id)).values()].filter(
    ({ system }) => system === 'Autolab',
  );
  const ignoresAutolab = new Set(autolab.map(({ student }) => student)).size < autolab.length;
  const read = (ignoresVersions: boolean): Promise<FoundClass> =>
    readClass(directory, { ...options, ignoresAutolab, ignoresVersions });
  // Every choice among versions with different code used to be in doubt.
  const doubted = recorded.filter(({ doubt }) => doubt !== undefined);
  if (doubted.length === 0 && !ignoresAutolab) return undefined;
  const has = ({ submissions }: FoundClass, { id, digest }: SubmissionRecord): boolean =>
    submissions.some((each) => each.id === id && each.digest === digest);
  const current = await read(false);
  const changed = doubted.filter((record) => !has(current, record));
  const earlier = changed.length === 0 ? current : await read(true);
  if (changed.some((record) => has(earlier, record))) return earlier;
  return ignoresAutolab ? current : undefined;
}
