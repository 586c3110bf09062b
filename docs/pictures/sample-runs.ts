/** Runs the commands whose reports the screenshots show. Each runs once, when a screenshot first needs it. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { labRoot } from '../../lab/support/lab-root.ts';
import { writeSolution } from '../../lab/teach/tutorial/testing/solution.ts';

export const runsFolder = join(labRoot, '.cache/pictures');
const limitMs = 900_000;

/** Returns the command's output, which is also kept under `name`. */
function runOnce(name: string, args: string, exitCode: number): string {
  const log = join(runsFolder, `${name}.txt`);
  if (existsSync(log)) return readFileSync(log, 'utf8');
  mkdirSync(runsFolder, { recursive: true });
  // The reports then show the command as a reader types it.
  const link = join(runsFolder, 'raft-lab');
  if (!existsSync(link)) symlinkSync(join(labRoot, 'raft-lab'), link);
  const command = `./raft-lab ${args}`;
  console.log(command);
  const { status, stdout } = spawnSync('sh', ['-c', `exec ${command} 2>&1`], {
    cwd: runsFolder,
    encoding: 'utf8',
    timeout: limitMs,
  });
  if (status !== exitCode)
    throw new Error(`${command} exited with ${status} instead of ${exitCode}:\n${stdout}`);
  writeFileSync(log, stdout);
  return stdout;
}

function reportIn(output: string): string {
  const path = output.match(/\S+\.html/g)?.at(-1);
  if (path === undefined) throw new Error(`This output names no report:\n${output}`);
  return resolve(runsFolder, path);
}

export const passingRun = (): string => reportIn(runOnce('test', 'test --seed 1', 0));

export const failedVerify = (): string => reportIn(runOnce('verify', 'verify --mutant votes-twice', 1));

/** Grades the sample class of docs/teach/README.md, and returns the output folder. */
export async function gradedClass(): Promise<string> {
  const submissions = join(runsFolder, 'class');
  rmSync(submissions, { recursive: true, force: true });
  for (const [name, step] of Object.entries({ ada: '1.4', ben: '1.3', cleo: '1.1' }))
    await writeSolution('python', join(submissions, name), step);
  runOnce('grade', 'grade class --step 1', 0);
  return join(runsFolder, 'grades');
}
