import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { captureOutput } from './capture-output.ts';

test.each([
  ['closed', 'exit'],
  ['held open', 'exec sleep 600'],
])('reads the output that is still in the pipes, if they are %s', async (_, last) => {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-lab-output-'));
  const child = spawn('sh', ['-c', `echo last; touch printed; ${last}`], { cwd });
  let output = '';
  const drain = captureOutput(child, { write: (chunk) => void (output += String(chunk)) });
  // Blocks the event loop, so that nothing is read yet.
  const deadline = Date.now() + 60_000;
  while (!existsSync(join(cwd, 'printed')) && Date.now() < deadline);
  await drain();
  child.kill();
  rmSync(cwd, { recursive: true });
  expect(output).toBe('last\n');
});
