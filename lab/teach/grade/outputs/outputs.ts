/** Writes the grading output files. Each file is replaced atomically. */
import { mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { savedTestText } from '../../../results/run-store/saved-test.ts';
import { usage, writeError } from '../../../support/lab-error.ts';
import { replaceFile } from '../../../support/replace-file.ts';
import type { ReviewedGrade } from '../review/reviewed-grade.ts';
import { isOpenToOthers } from '../work/grades-folder.ts';
import { renderAutolab, renderGradescope, renderPrairieLearn } from './autograders.ts';
import { renderClassPage, type ClassInfo } from './class-page.ts';
import { renderGradebook } from './gradebook.ts';
import { renderClassJunit, renderJunit } from './junit.ts';
import { publish, type PublishedGrade } from './published-grade.ts';
import { renderSubmissionPage } from './submission-page.ts';

const advice = 'Run the same command to resume.';

type Files = [path: string, text: string][];

/**
 * Returns the functions that write output files into `directory`, in the order of the calls. They reject with
 * `LabError` `store`, or `usage` if two submissions would share a folder.
 */
export function outputsIn(directory: string) {
  const written = new Map<string, string>();
  let writing: Promise<void> = Promise.resolve();
  const write = (render: () => Files | Promise<Files>): Promise<void> =>
    (writing = writing.then(async () => {
      for (const [name, text] of await render()) {
        if (written.get(name) === text) continue;
        // The folder `submissions` is always closed, but the one around the class's files may have to stay open.
        const mode = !name.includes('/') && (await isOpenToOthers(directory)) ? 0o600 : undefined;
        await replaceFile(join(directory, name), text, advice, mode);
        written.set(name, text);
      }
    }));
  return {
    writeAll: (grades: readonly ReviewedGrade[], info: ClassInfo): Promise<void> =>
      write(async () => {
        await requireSeparateFolders(directory, grades);
        return [...renderAll(grades, info)];
      }),
    writeSubmission: (grade: ReviewedGrade, info: ClassInfo): Promise<void> =>
      write(() => submissionFiles(publish(grade), info)),
    writeClass: (grades: readonly ReviewedGrade[], info: ClassInfo): Promise<void> =>
      write(() => classFiles(grades.map(publish), info)),
  };
}

const folderOf = ({ id }: Pick<ReviewedGrade, 'id'>): string => `submissions/${id}`;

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
export function renderAll(reviewed: readonly ReviewedGrade[], info: ClassInfo): Map<string, string> {
  const grades = reviewed.map(publish);
  return new Map([...grades.flatMap((grade) => submissionFiles(grade, info)), ...classFiles(grades, info)]);
}

function submissionFiles(grade: PublishedGrade, info: ClassInfo): Files {
  const folder = folderOf(grade);
  const reproducers: Files = Object.entries(grade.reproducers ?? {}).map(([file, tests]) => [
    file,
    savedTestText({ tests }),
  ]);
  return [
    [`${folder}/results.json`, renderGradescope(grade)],
    [`${folder}/prairielearn.json`, renderPrairieLearn(grade)],
    [`${folder}/autolab.txt`, renderAutolab(grade)],
    [`${folder}/junit.xml`, renderJunit(grade)],
    [`${folder}/index.html`, renderSubmissionPage(grade, info)],
    ...reproducers,
  ];
}

function classFiles(grades: readonly PublishedGrade[], info: ClassInfo): Files {
  return [
    ['grades.csv', renderGradebook(grades)],
    ['junit.xml', renderClassJunit(grades, info)],
    ['index.html', renderClassPage(grades, info)],
  ];
}
