/** Writes the grading output files whenever a grade changes. Each file is replaced atomically. */
import { join } from 'node:path';
import { replaceFile } from '../../support/replace-file.ts';
import type { Grade } from '../score/grade.ts';
import { renderAutolab, renderGradescope, renderPrairieLearn } from './autograders.ts';
import { renderClassPage, type ClassInfo } from './class-page.ts';
import { renderGradebook } from './gradebook.ts';
import { renderClassJunit, renderJunit } from './junit.ts';
import { renderSubmissionPage } from './submission-page.ts';

const advice = 'Free some disk space, then run the same command to resume.';

/**
 * Returns a function that writes the output files into `directory`. It resolves once they are written, and
 * rejects with `LabError('store')`.
 */
export function outputsIn(directory: string): (grades: readonly Grade[], info: ClassInfo) => Promise<void> {
  const written = new Map<string, string>();
  let writing: Promise<void> = Promise.resolve();
  return (grades, info) => {
    writing = writing.then(async () => {
      for (const [name, text] of renderAll(grades, info)) {
        if (written.get(name) === text) continue;
        await replaceFile(join(directory, name), text, advice);
        written.set(name, text);
      }
    });
    return writing;
  };
}

/** Returns the content of every output file, by its path relative to the output folder. */
export function renderAll(grades: readonly Grade[], info: ClassInfo): Map<string, string> {
  const files = new Map<string, string>();
  for (const grade of grades) {
    const folder = `submissions/${grade.id}`;
    files.set(`${folder}/results.json`, renderGradescope(grade));
    files.set(`${folder}/prairielearn.json`, renderPrairieLearn(grade));
    files.set(`${folder}/autolab.txt`, renderAutolab(grade));
    files.set(`${folder}/junit.xml`, renderJunit(grade));
    files.set(`${folder}/index.html`, renderSubmissionPage(grade, info));
  }
  files.set('grades.csv', renderGradebook(grades));
  files.set('junit.xml', renderClassJunit(grades, info));
  files.set('index.html', renderClassPage(grades, info));
  return files;
}
