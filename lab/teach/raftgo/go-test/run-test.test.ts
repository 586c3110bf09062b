import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runBuild } from '../../../hosts/project/run-build.ts';
import { testWith } from '../../../support/testing/test-with.ts';
import { withVariables } from '../../../support/testing/with-variables.ts';
import { programFile, runTest, type GoTestRunOptions } from './run-test.ts';
import { testLimits } from './test-limits.ts';
import { TestOutput } from './test-output.ts';
import type { TestSuite } from './test-suite.ts';

test('a sandboxed test that dumps many goroutines is still recognized as a hang', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-run-test-'));
  const script = '#!/bin/sh\necho "panic: test timed out"\nseq 300000\nexit 2\n';
  await writeFile(join(folder.path, programFile), script, { mode: 0o755 });
  const suite = { course: { root: '/course' } } as TestSuite;
  const sandbox: GoTestRunOptions['sandbox'] = (line, directory) =>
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

testWith('ps').each([
  ['exceeds the memory limit', 'true', /out of memory.* 20 MiB/],
  ['cannot be measured', 'false', /memory.*\bps\b/],
])('without Linux, a test that %s is stopped, and has no result', async (_, psWorks, reason) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-run-test-'));
  const files = {
    [programFile]: `exec '${process.execPath}' --eval 'const kept = Buffer.alloc(4e7, 1); setTimeout(() => kept, 30_000)'`,
    ps: `${psWorks} && PATH=\${PATH#*:} exec ps "$@"`,
  };
  for (const [name, line] of Object.entries(files))
    await writeFile(join(folder.path, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  using _variables = withVariables({ RAFT_LAB_LINUX: 'off', PATH: `${folder.path}:${process.env.PATH}` });
  const suite = { course: { root: '/course' } } as TestSuite;
  const program = { suite, folder: folder.path, clock: 'virtual', isPrintSafe: true } as const;
  const limits = { ...testLimits, memoryBytes: 20 * 2 ** 20, realMs: 30_000 };
  expect(await runTest(program, 'Test', 1, { limits })).toMatchObject({
    outcome: 'inconclusive',
    reason: expect.stringMatching(reason),
  });
});

test('the markers of Go 1.27 are removed, and colours stay', () => {
  const output = new TestOutput('Test', {} as TestSuite);
  expect(output.add('\u000f    a.go:1: \u001b\u001b[31mwrong\u000e\n')).toBe('    a.go:1: \u001b[31mwrong\n');
});
