/** Searches for reproducers from the command line, against real processes. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readReproducer } from '../conformance/reproducer/reproducer.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { brief, folder, interruptAt, latest, raftLab } from './testdata/command-line.ts';

test('--shrink confirms a failed test case against the node that verify recorded', async () => {
  const cwd = await folder();
  const only = ['--only', 'one-vote', '--cluster', 'process'];
  expect(await raftLab(['verify', ...only, '--mutant', 'votes-twice'], cwd)).toMatchObject({ exitCode: 1 });
  const file = join(cwd, 'store/conformance/rules.json');
  expect(await raftLab(['replay', '--shrink', 'store/conformance'], cwd)).toMatchObject({ exitCode: 0 });
  const { node } = await readReproducer(join(cwd, 'my-bug.json'));
  expect(node?.node).toEqual({ kind: 'reference', mutant: 'votes-twice' });

  // Simulate a fix, by changing the recorded node to a mutant that does not have this bug.
  await writeFile(file, (await readFile(file, 'utf8')).replace('votes-twice', 'stale-reads'));
  expect(
    await raftLab(['replay', '--shrink', 'store/conformance', '--out', 'fixed.json'], cwd),
  ).toMatchObject({
    exitCode: 3,
  });
  await expect(readFile(join(cwd, 'fixed.json'))).rejects.toThrow('ENOENT');
});

test('Ctrl-C ends the shrinking of a run without changing the verdict', () =>
  retryTest(3, async () => {
    const cwd = await folder();
    const result = await raftLab(
      ['test', '--cluster', 'process', '--mutant', 'elected-by-half', ...brief('--nodes', '3')],
      cwd,
      interruptAt('Shrinking the run'),
    );
    const history = await latest(cwd, 'history.jsonl');
    retryIf(!history.includes('"value":"faults"'), 'a run that fails before its faults is not shrunk');
    expect(result).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('SIGINT'),
    });
    expect(result.stdout).toMatch(/^FAIL /m);
    expect(JSON.parse(await latest(cwd, 'results.json'))).toMatchObject({ exitCode: 1 });
  }));
