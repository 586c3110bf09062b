/** Small tests from the command line, played to real processes. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test as inTurn } from '@jest/globals';
import { renderSteps } from '../conformance/report/render-reproducer.ts';
import { smallTest, writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { brief, directory, folder, latest, raftLab } from './testdata/command-line.ts';

const test = inTurn.concurrent;
const limitMs = 240_000;

const forgotten = smallTest({
  mistake: 'log-remembered',
  seen: 'n1 refuses what follows entry 1',
  voters: 5,
  snapshotEntries: 8,
  steps: [{ do: 'append', writes: 1, peers: 'all' }, { do: 'restart' }],
  node: undefined,
});

test(
  'a small test fails while the mistake is there, and passes when it is mended',
  async () => {
    const file = join(directory, 'forgotten.json');
    const junit = join(directory, 'forgotten.xml');
    await writeReproducer(file, forgotten);
    const wrong = await raftLab(['again', file, '--mutant', 'forgets-log', '--junit', junit]);
    expect(wrong).toMatchObject({ exitCode: 1 });
    expect(wrong.stdout).toContain(`${renderSteps(forgotten)}\nFAIL  `);
    expect(await readFile(junit, 'utf8')).toMatch(/failures="1".*type="log-/s);
    const right = await raftLab(['again', file, '--mutant', 'stale-reads', '--junit', junit]);
    expect(right).toMatchObject({ exitCode: 0 });
    expect(await readFile(junit, 'utf8')).toContain('failures="0" errors="0"');
  },
  limitMs,
);

test('a file that names no node, and one of another format, are refused', async () => {
  const file = join(directory, 'nameless.json');
  await writeReproducer(file, forgotten);
  const nameless = await raftLab(['again', file]);
  expect(nameless).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('--cmd') });
  const other = join(directory, 'other.json');
  await writeFile(other, '{}');
  const refused = await raftLab(['again', other]);
  expect(refused).toMatchObject({ exitCode: 64, stderr: expect.stringContaining(forgotten.format) });
});

test('a file from another machine is refused with the way out, and its command is shown before it runs', async () => {
  const withNodeIn = async (name: string, place: string): ReturnType<typeof raftLab> => {
    const file = join(directory, name);
    const node = nodeRecord({ cmd: 'no-such-program --flag', directory: place }, { kind: 'process' }, {});
    await writeReproducer(file, { ...forgotten, node });
    return raftLab(['again', file]);
  };
  const elsewhere = join(directory, 'elsewhere');
  expect(await withNodeIn('foreign.json', elsewhere)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringMatching(new RegExp(`${elsewhere}.*--cmd`)),
  });
  expect((await withNodeIn('local.json', directory)).stderr).toContain('no-such-program --flag');
});

test('a place that cannot take the results is refused before any node starts', async () => {
  const cwd = await folder();
  await writeFile(join(cwd, 'file'), '');
  await mkdir(join(cwd, 'out/rules.json'), { recursive: true });
  await writeReproducer(join(cwd, 'test.json'), forgotten);
  const failed = { name: 'one-vote', outcome: 'broken', isAdvice: false };
  await writeFile(join(cwd, 'rules.json'), JSON.stringify({ answers: [failed] }));
  for (const args of [
    ['rules', '--out', 'file'],
    ['rules', '--out', 'out'],
    ['again', 'test.json', '--junit', 'file/junit.xml'],
    ['again', 'test.json', '--junit', 'out'],
    ['shrink', '.', '--out', 'out'],
  ])
    expect(await raftLab([...args, '--cmd', 'no-such-program'], cwd)).toMatchObject({
      exitCode: 64,
      stdout: '',
      stderr: expect.stringMatching(new RegExp(`${args.at(-1)?.split('/')[0]}.*${args.at(-2)}`)),
    });
});

test('the results of a node that does not start replace those of the run before', async () => {
  const cwd = await folder();
  await writeFile(join(cwd, 'junit.xml'), 'an earlier pass');
  const { exitCode } = await raftLab(['rules', '--only', 'one-vote', '--cmd', 'false', '--out', '.'], cwd);
  expect(exitCode).toBe(3);
  expect(await readFile(join(cwd, 'junit.xml'), 'utf8')).toContain('errors="1"');
});

test(
  'Ctrl-C ends the search for a small test, and keeps the verdict',
  async () => {
    const cwd = await folder();
    let isInterrupted = false;
    const said = await raftLab(
      ['test', '--cluster', 'process', '--mutant', 'elected-by-half', ...brief, '--nodes', '3'],
      cwd,
      (pid, _, stderr) => {
        if (isInterrupted || !stderr().includes('--no-shrink')) return;
        isInterrupted = true;
        process.kill(pid, 'SIGINT');
      },
    );
    expect(said).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('SIGINT'),
    });
    expect(said.stdout).toMatch(/^FAIL /m);
    expect(JSON.parse(await latest(cwd, 'results.json'))).toMatchObject({ exitCode: 1 });
    await expect(latest(cwd, 'small-test.json')).rejects.toThrow('ENOENT');
  },
  limitMs,
);
