/** Writes the grading output files whenever a grade changes. Each file is replaced atomically. */
import { mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { savedTestText } from '../../../results/run-store/saved-test.ts';
import { usage, writeError } from '../../../support/lab-error.ts';
import { replaceFile } from '../../../support/replace-file.ts';
import type { ReviewedGrade } from '../review/reviewed-grade.ts';
import { renderAutolab, renderGradescope, renderPrairieLearn } from './autograders.ts';
import { renderClassPage, type ClassInfo } from './class-page.ts';
import { renderGradebook } from './gradebook.ts';
import { renderClassJunit, renderJunit } from './junit.ts';
import { renderSubmissionPage } from './submission-page.ts';

const advice = 'Free some disk space, then run the same command to resume.';

/**
 * Returns a function that writes the output files into `directory`. It resolves once they are written, and
 * rejects with `LabError` `store`, or `usage` if two submissions would share a folder.
 */
export function outputsIn(
  directory: string,
): (grades: readonly ReviewedGrade[], info: ClassInfo) => Promise<void> {
  const written = new Map<string, string>();
  let writing: Promise<void> = Promise.resolve();
  return (grades, info) => {
    writing = writing.then(async () => {
      if (written.size === 0) await requireSeparateFolders(directory, grades);
      for (const [name, text] of renderAll(grades, info)) {
        if (written.get(name) === text) continue;
        await replaceFile(join(directory, name), text, advice);
        written.set(name, text);
      }
    });
    return writing;
  };
}

const folderOf = ({ id }: ReviewedGrade): string => `submissions/${id}`;

/**
 * Some file systems, such as those of macOS and Windows, ignore case or Unicode normalization. There, the
 * results of `Ada` would replace those of `ada`.
 */
async function requireSeparateFolders(directory: string, grades: readonly ReviewedGrade[]): Promise<void> {
  const similar = Map.groupBy(grades, ({ id }) => id.normalize('NFKD').toUpperCase().toLowerCase());
  const owners = new Map<bigint, string>();
  for (const grade of [...similar.values()].filter(({ length }) => length > 1).flat()) {
    const folder = join(directory, folderOf(grade));
    const { ino } = await mkdir(folder, { recursive: true })
      .then(() => stat(folder, { bigint: true }))
      .catch((cause: unknown) => {
        throw writeError(`cannot create ${folder}`, cause, advice);
      });
    const owner = owners.get(ino);
    if (owner !== undefined && owner !== grade.id)
      throw usage(
        `The submissions ${owner} and ${grade.id} would share a folder in ${directory}, because its file system does not distinguish their names. Rename one of them.`,
      );
    owners.set(ino, grade.id);
  }
}

/** Returns the content of every output file, by its path relative to the output folder. */
export function renderAll(grades: readonly ReviewedGrade[], info: ClassInfo): Map<string, string> {
  const files = new Map<string, string>();
  for (const grade of grades) {
    const folder = folderOf(grade);
    files.set(`${folder}/results.json`, renderGradescope(grade));
    files.set(`${folder}/prairielearn.json`, renderPrairieLearn(grade));
    files.set(`${folder}/autolab.txt`, renderAutolab(grade));
    files.set(`${folder}/junit.xml`, renderJunit(grade));
    files.set(`${folder}/index.html`, renderSubmissionPage(grade, info));
    for (const [file, tests] of Object.entries(grade.reproducers ?? {}))
      files.set(file, savedTestText({ tests }));
  }
  files.set('grades.csv', renderGradebook(grades));
  files.set('junit.xml', renderClassJunit(grades, info));
  files.set('index.html', renderClassPage(grades, info));
  return files;
}
