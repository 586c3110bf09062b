import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runBuild } from '../../prepare/run-build.ts';
import { programFile, runTest, type RunOptions } from './run-test.ts';
import { TestOutput } from './test-output.ts';
import type { TestSuite } from './test-suite.ts';

test('a sandboxed test that dumps many goroutines is still recognized as a hang', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-run-test-'));
  const script = '#!/bin/sh\necho "panic: test timed out"\nseq 300000\nexit 2\n';
  await writeFile(join(folder.path, programFile), script, { mode: 0o755 });
  const suite = { course: { root: '/course' } } as TestSuite;
  const sandbox: RunOptions['sandbox'] = (line, directory) =>
    runBuild({
      line,
      directory,
      cluster: 'process',
      image: undefined,
      limits: undefined,
      signal: new AbortController().signal,
    });
  const program = { suite, folder: folder.path, clock: 'virtual', isPrintSafe: true } as const;
  expect(await runTest(program, 'Test', 1, { sandbox })).toMatchObject({ outcome: 'failed', kind: 'hang' });
});

test('the markers of Go 1.27 are removed, and colours stay', () => {
  const output = new TestOutput('Test', {} as TestSuite);
  expect(output.add('\u000f    a.go:1: \u001b\u001b[31mwrong\u000e\n')).toBe('    a.go:1: \u001b[31mwrong\n');
});
