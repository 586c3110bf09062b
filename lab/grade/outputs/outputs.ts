/** All outputs of a grading, written anew after each change. Each file is replaced whole. */
import { join } from 'node:path';
import { replaceFile } from '../../support/replace-file.ts';
import type { Grade } from '../score/grade.ts';
import { renderAutolab, renderGradescope, renderPrairieLearn } from './autograders.ts';
import { renderClassPage, type ClassInfo } from './class-page.ts';
import { renderGradebook } from './gradebook.ts';
import { renderClassJunit, renderJunit } from './junit.ts';
import { renderSubmissionPage } from './submission-page.ts';

const advice = 'Make room; the same command then goes on where it stopped.';

/**
 * Returns a function that writes the outputs into this folder. It resolves when the files are there, and rejects
 * with `LabError('store')`.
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

/** By name, relative to the output's folder. Pure. */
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
