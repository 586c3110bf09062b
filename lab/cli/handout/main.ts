/**
 * Grades one submission for `run_autograder`. The result is written only if grading finishes, because Gradescope
 * would take a partial score as final. Usage: main.ts SUBMISSION RESULT [flags of grade]
 */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readClass } from '../../teach/grade/submission/find-submissions.ts';
import { isLabNode } from '../../teach/grade/submission/submission.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { inconclusiveExitCode } from '../exit-codes.ts';

const rejection = (output: string): string => JSON.stringify({ score: 0, output });

/** Returns the content of `results.json`. */
async function gradeUpload(upload: string, flags: readonly string[]): Promise<string> {
  if ((await readdir(upload)).length === 0) return rejection('The submission has no files.');
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'raft-lab-autograder-'));
  const out = temporary.path;
  const [submission] = (await readClass(upload, { out, single: true })).submissions;
  if (submission === undefined) throw new Error(`found no submission in ${upload}`);
  // `grade` accepts these fields, so that instructors can try out a rubric.
  if (isLabNode(submission))
    return rejection(
      'raft-lab.json selects the reference node or a mutant. Set "command" to start your own node.',
    );
  const lab = [...process.execArgv, siblingModule(import.meta.url, '../main')];
  // The platform's container allows no namespaces, and has only this submission, which runs as a user of its own.
  const grade = ['grade', upload, '--single', '--no-sandbox', '--jobs', '1', '--out', out, ...flags];
  const { status, signal } = spawnSync(process.execPath, [...lab, ...grade], { stdio: 'inherit' });
  if (status !== 0 && status !== inconclusiveExitCode)
    throw new Error(`grade ended with ${signal ?? status}`);
  return await readFile(join(out, 'submissions', submission.id, 'results.json'), 'utf8');
}

const [upload = '', result = '', ...flags] = process.argv.slice(2);
await replaceFile(result, await gradeUpload(upload, flags), 'Rerun the autograder.');
