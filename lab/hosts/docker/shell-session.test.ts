import { spawn } from 'node:child_process';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { shellSession } from './shell-session.ts';

function session() {
  const child = spawn('/bin/sh');
  return { shell: shellSession(child.stdin, child.stdout), [Symbol.dispose]: () => void child.stdin.end() };
}

test('runs scripts side by side, and passes their parameters as text', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'shell-'));
  using open = session();
  const [file, text] = [join(folder.path, 'a file'), `it's $(not) a\ncommand`];
  const waiting = open.shell('until [ -s "$1" ]; do sleep 0.01; done', file);
  await open.shell('echo noise; printf %s "$2" >"$1"', file, text);
  await waiting;
  expect(await readFile(file, 'utf8')).toBe(text);
});

test('rejects with the exit code and the error output', async () => {
  using open = session();
  await expect(open.shell('echo one two >&2; echo three >&2; exit 3')).rejects.toThrow(
    'exit code 3\none two\nthree',
  );
});

test('rejects what is left when the shell ends', async () => {
  const child = spawn('/bin/true');
  const shell = shellSession(
    child.stdin.on('error', () => undefined),
    child.stdout,
  );
  await expect(shell('true')).rejects.toThrow('ended');
  await expect(shell('true')).rejects.toThrow('ended');
});
