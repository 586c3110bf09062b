/** A failure names one reproducer. A copy of it fails while the bug is there, and passes after the fix. */
import { copyFile, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { savedTestText } from '../results/run-store/saved-test.ts';
import { folder, raftLab } from './testdata/command-line.ts';
import { LabFixture } from './testdata/lab-fixture.ts';
import { rejected } from './testdata/rejected.ts';

const repeating =
  /^ +(?:replay|rerun|recheck|shrunk|scenario|single node|reproducer|after a fix|try again) {2}.*/gm;

/** Runs a command that fails, and leaves only a copy of its reproducer. */
async function keepReproducer(args: readonly string[], cwd: string): Promise<string> {
  const { exitCode, stdout } = await raftLab([...args], cwd);
  const rows = stdout.match(repeating) ?? [];
  expect([exitCode, rows]).toEqual([1, [expect.stringMatching(/^ +replay +raft-lab replay \S+\.json$/)]]);
  await copyFile(join(cwd, rows[0]?.split(' ').at(-1) ?? ''), join(cwd, 'bug.json'));
  await rm(join(cwd, 'store'), { recursive: true });
  return 'bug.json';
}

const passed = { exitCode: 0, stdout: expect.stringMatching(/^PASS [^]*not tested [^]*clock\s+skew/m) };

test('a simulated run', async () => {
  const cwd = await folder();
  const file = await keepReproducer(
    ['verify', '--mutant', 'forgets-log', '--stage', 'search', '--no-shrink'],
    cwd,
  );
  expect(await raftLab(['replay', file], cwd)).toMatchObject({ exitCode: 1 });
  expect(await raftLab(['replay', file, '--reference'], cwd)).toMatchObject(passed);
});

test('a step of the tutorial, also in another checkout, and among other reproducers', async () => {
  const lab = await LabFixture.create();
  await lab.writeStarter('2.2', 'self.position(index) :]', 'self.position(index) + 1 :]');
  const file = await keepReproducer(['verify', 'node', '--step', '2.2'], lab.cwd);
  await writeFile(join(lab.cwd, 'other.json'), savedTestText({ tests: '--step 1.2' }));
  const both = await raftLab(['replay', file, 'other.json', 'node', '--junit', 'junit.xml'], lab.cwd);
  const junit = await readFile(join(lab.cwd, 'junit.xml'), 'utf8');
  expect([both.exitCode, junit.match(/<testcase|<failure/g)]).toEqual([
    1,
    ['<testcase', '<failure', '<testcase'],
  ]);
  await lab.writeStarter('2.2');
  await rename(lab.node, join(lab.cwd, 'moved'));
  expect(await raftLab(['replay', file, 'moved'], lab.cwd)).toMatchObject(passed);
});

test.each(['', '--cmd ./other', '--watch', 'folder', '--only', '--only=x --out /'])(
  'a reproducer whose tests are "%s" is refused',
  async (tests) => {
    const cwd = await folder();
    await writeFile(join(cwd, 'bad.json'), savedTestText({ tests }));
    expect(await rejected(['replay', 'bad.json', '--reference'], cwd)).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('"tests" in bad.json'),
    });
  },
);
