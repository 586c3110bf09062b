/** Creates projects with `raft-lab new`, and runs the commands that it prints for them. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { retryTest } from '../../support/testing/retry-test.ts';

export const home = join(import.meta.dirname, '../../..');
export const directory = mkdtempSync(join(tmpdir(), 'raft-lab-new-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

export function run(command: string) {
  const env = { ...process.env, RAFT_LAB_COMMAND: join(home, 'raft-lab') };
  const { stdout, stderr, status } = spawnSync('sh', ['-ec', command], {
    cwd: directory,
    encoding: 'utf8',
    env,
  });
  return { stdout, stderr, status };
}
export const create = (args: string) => run(`"$RAFT_LAB_COMMAND" new ${args}`);

const inconclusiveExitCode = 3;
const attemptsMax = 3;

/**
 * Runs `raft-lab drill`, and retries an inconclusive result. Skipped rubric items alone do not cause a retry.
 */
export function drill(commands: string): Promise<ReturnType<typeof run>> {
return retryTest(attemptsMax, () => {
const result = run(commands);
const isInconclusive = result.status === inconclusiveExitCode && !/^Not tested: /m.test(result.stdout);
return isInconclusive ? Promise.reject(new Error(`inconclusive drill\n${result.stdout}`)) : Promise.resolve(result);
});
}

/**
 * Creates a starter project, runs the commands that `raft-lab new` suggests, and returns those commands.
 * Asserts that the student is told to implement leader election first.
 */
export async function startProject(language: string): Promise<string> {
  const created = create(`${language} my-${language}`);
  expect(created).toMatchObject({ status: 0, stderr: '' });
  const lines = created.stdout.split('\n').filter((line) => line.startsWith('  '));
  expect(lines.length).toBeGreaterThan(1);
  const commands = lines.join('\n');
  // The starter's README has the same commands.
  const page = readFileSync(join(directory, `my-${language}/README.md`), 'utf8');
  for (const line of lines.slice(1)) expect(page).toContain(line.trim());
const { stdout: first } = await drill(commands);
  expect(first).toContain('Begin here: contract, starts');
expect(first).toMatch(/^ {2}one-leader: /m);
  return commands;
}
