/** Projects that `raft-lab new` lays, and the commands that it prints for them. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';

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
export const lay = (args: string) => run(`"$RAFT_LAB_COMMAND" new ${args}`);

const undecided = 3;
/** The drill's last words; as in a grade, an undecided one is done again. */
export function drill(commands: string, attempts = 3): string {
  const { status, stdout } = run(commands);
  const isUndecided = status === undecided && !stdout.includes('Not tested:');
  return isUndecided && attempts > 1 ? drill(commands, attempts - 1) : stdout;
}

/** Lays a project. Runs the commands that came with it: they name the first thing to do. Returns them. */
export function begin(language: string): string {
  const laid = lay(`${language} my-${language}`);
  expect(laid).toMatchObject({ status: 0, stderr: '' });
  const lines = laid.stdout.split('\n').filter((line) => line.startsWith('  '));
  expect(lines.length).toBeGreaterThan(1);
  const commands = lines.join('\n');
  // The project's own page says the same.
  const page = readFileSync(join(directory, `my-${language}/README.md`), 'utf8');
  for (const line of lines.slice(1)) expect(page).toContain(line.trim());
  const first = drill(commands);
  expect(first).toContain('Begin here: contract, starts');
  expect(first).toContain('one-leader: The nodes elect one leader');
  return commands;
}
