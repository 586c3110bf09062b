/** Replays reproducers from the command line, against real processes. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeSteps } from '../conformance/report/describe-steps.ts';
import { createReproducer, writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { inconclusiveExitCode } from './exit-codes.ts';
import { directory, folder, raftLab } from './testdata/command-line.ts';
import { rejected } from './testdata/rejected.ts';
import { signedRecord } from '../results/run-store/signed-record.ts';

const lostLog = createReproducer({
  mistake: 'log-remembered',
  seen: 'n1 refuses what follows entry 1',
  voters: 5,
  snapshotEntries: 8,
  steps: [{ do: 'append', writes: 1, peers: 'all' }, { do: 'restart' }],
  node: undefined,
});

test('a reproducer fails against a node with the bug, and passes against one without it', async () => {
  const file = join(directory, 'lostLog.json');
  const junit = join(directory, 'lostLog.xml');
  await writeReproducer(file, lostLog);
  const replayOn = (mutant: string) =>
    retryTest(3, async () => {
      const output = await raftLab(['replay', file, '--mutant', mutant, '--junit', junit]);
      retryIf(output.exitCode === inconclusiveExitCode, `inconclusive\n${output.stdout}`);
      return output;
    });
  const faulty = await replayOn('forgets-log');
  expect(faulty).toMatchObject({ exitCode: 1 });
  expect(faulty.stdout).toMatch(/^FAIL /m);
  for (const step of describeSteps(lostLog.steps))
    expect(faulty.stdout.replaceAll(/\s+/g, ' ')).toContain(step);
  expect(await readFile(junit, 'utf8')).toMatch(/failures="1".*type="log-/s);
  const unaffected = await replayOn('stale-reads');
  expect(unaffected).toMatchObject({ exitCode: 0 });
  expect(await readFile(junit, 'utf8')).toContain('failures="0" errors="0"');
});

test('rejects a file that names no node, and a file in another format', async () => {
  const file = join(directory, 'nameless.json');
  await writeReproducer(file, lostLog);
  const nameless = await rejected(['replay', file], directory);
  expect(nameless).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('--cmd') });
  const other = join(directory, 'other.json');
  await writeFile(other, '{}');
  expect(await rejected(['replay', other], directory)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining(lostLog.format),
  });
});

test('asks for --cmd if the recorded folder is missing, and otherwise prints the recorded command', async () => {
  const withNodeIn = async (name: string, nodeFolder: string): ReturnType<typeof raftLab> => {
    const file = join(directory, name);
    const program = { kind: 'command', argv: ['no-such-program', '--flag'], directory: nodeFolder } as const;
    const node = nodeRecord({ spec: { program, cluster: 'process', env: {} }, program, kind: 'process' });
    await writeReproducer(file, { ...lostLog, node: signedRecord(node, directory) });
    return raftLab(['replay', file]);
  };
  const elsewhere = join(directory, 'elsewhere');
  expect(await withNodeIn('foreign.json', elsewhere)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringMatching(new RegExp(`${elsewhere}.*--cmd`)),
  });
  expect((await withNodeIn('local.json', directory)).stderr).toContain('no-such-program --flag');
});

test('rejects an unwritable output path before any node starts', async () => {
  const cwd = await folder();
  await writeFile(join(cwd, 'file'), '');
  await mkdir(join(cwd, 'out'));
  await writeReproducer(join(cwd, 'test.json'), lostLog);
  const failed = { name: 'one-vote', outcome: 'broken', isAdvice: false };
  await writeFile(join(cwd, 'rules.json'), JSON.stringify({ answers: [failed] }));
  for (const args of [
    ['verify', '--out', 'file'],
    ['replay', 'test.json', '--junit', 'file/junit.xml'],
    ['replay', 'test.json', '--junit', 'out'],
    ['replay', '--shrink', '.', '--out', 'out'],
    ['replay', '--shrink', '.', '--out', 'rules.json'],
  ])
    expect(await rejected([...args, '--cmd', 'no-such-program'], cwd)).toMatchObject({
      exitCode: 64,
      stdout: '',
      stderr: expect.stringMatching(new RegExp(`${args.at(-1)?.split('/')[0]}.*${args.at(-2)}`)),
    });
});

test('overwrites earlier results even if the node does not start', async () => {
  const cwd = await folder();
  await writeFile(join(cwd, 'junit.xml'), '<?xml version="1.0"?>\n<testsuites name="raft-lab rules">');
  const { exitCode } = await raftLab(['verify', '--only', 'one-vote', '--cmd', 'false', '--out', '.'], cwd);
  expect(exitCode).toBe(1);
  expect(await readFile(join(cwd, 'junit.xml'), 'utf8')).toContain('failures="1"');
});
