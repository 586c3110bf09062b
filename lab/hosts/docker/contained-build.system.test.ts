import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { buildLimits, type BuildLimits } from '../build-watch.ts';
import { giveToSandboxUser, isRoot } from '../../os/sandbox-user.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { containedBuild } from './contained-build.ts';
import { requireEngine, runLabel } from './engine.ts';
import { userIn } from './mounted-folder.ts';
import { describeWithEngine } from './testing/test-engine.ts';

const containerCases = await describeWithEngine();

test('uses root inside the container if the engine is rootless', () => {
  const owner = { uid: 1_000, gid: 100 };
  expect(userIn(owner, ['name=seccomp,profile=default'])).toBe('1000:100');
  expect(userIn(owner, ['name=rootless'])).toBe('0:0');
});

containerCases('a build in a container', (echoImage) => {
  let directory: string;
  let folder: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-contained-'));
    folder = join(directory, 'copy');
    await mkdir(folder);
    if (isRoot()) await giveToSandboxUser(folder);
  });
  afterEach(async () => {
    await rm(directory, { recursive: true });
    expect(await containersOf(directory)).toEqual([]);
  });

  /**
   * Prepends a no-op shell line that contains the test's directory name. The test finds the build's container
   * by that name.
   */
  const marked = (line: string): string => `: ${directory}\n${line}`;
  const build = (line: string, limits: Partial<BuildLimits> = {}, signal = new AbortController().signal) =>
    containedBuild({
      line: marked(line),
      directory: folder,
      image: echoImage,
      limits: { ...buildLimits, ...limits },
      signal,
    });

  test('writes its files into the folder, owned by the folder’s owner', async () => {
    expect(await build('echo making; mkdir out; echo done > out/made')).toEqual({
      problem: undefined,
      output: 'making\n',
    });
    expect(await readFile(join(folder, 'out/made'), 'utf8')).toBe('done\n');
    expect((await stat(join(folder, 'out/made'))).uid).toBe((await stat(folder)).uid);
  });

  test('has no network and no privileges, and can write only to its folder and /tmp', async () => {
    const { output } = await build(
      'ls /sys/class/net; cat /proc/self/status; for place in / /etc /usr/local /submission /tmp; do echo > $place/x && echo wrote $place; done 2>/dev/null',
    );
    expect(output).toMatch(/^lo\nName/);
    expect(output).toMatch(/CapEff:\s+0{16}\n/);
    expect(output).toMatch(/NoNewPrivs:\s+1\n/);
    expect(output.match(/wrote .*/g)).toEqual(['wrote /submission', 'wrote /tmp']);
    expect(await readdir(directory)).toEqual(['copy']);
  });

  test('explains the fix if a program is missing from the image', async () => {
    const { problem } = await build('no-such-compiler main.c');
    expect(problem).toMatch(/exit code 127.*image raft-lab.*`buildImage`.*Dockerfile/);
  });

  const sleeps = 'sleep 600';
  const mebibyte = 2 ** 20;
  test.each<[string, string, Partial<BuildLimits>, RegExp]>([
    ['time', sleeps, { timeMs: 1_500 }, /\b1\.5 s/],
    [
      'output',
      'while :; do echo more and more and more; done',
      { outputBytes: mebibyte / 8 },
      /\b0\.125 MiB/,
    ],
    [
      'the disk',
      `for i in 1 2 3 4; do head -c 900000 /dev/zero > $i; done; ${sleeps}`,
      { diskBytes: 2 * mebibyte },
      /\b2 MiB/,
    ],
    ['files', `for i in 1 2 3 4 5 6; do : > $i; done; ${sleeps}`, { files: 5 }, /\b5 files/],
    ['one file', 'head -c 3000000 /dev/zero > large', { fileBytes: mebibyte }, /exit code \d+$/],
    [
      'memory',
      'node -e "const all = []; for (;;) all.push(Buffer.alloc(1 << 24, 1))"',
      { memoryBytes: 128 * mebibyte },
      /\b128 MiB/,
    ],
    ['processes', 'for i in 1 2 3 4 5 6 7 8 9; do sleep 600 & done', { processes: 6 }, /exit code 2/],
  ])('is killed at the limit on %s', async (_what, line, limits, problem) => {
    expect((await build(line, limits)).problem).toMatch(problem);
  });

  test('is removed when grading is interrupted, and when the lab is killed', async () => {
    const interrupt = new AbortController();
    const building = build(`: > begun; ${sleeps}`, {}, interrupt.signal);
    await eventually(() => stat(join(folder, 'begun')));
    expect(await containersOf(directory)).toHaveLength(1);
    interrupt.abort();
    expect((await building).problem).toMatch(/interrupted/);
    expect(await containersOf(directory)).toEqual([]);

    const script = join(directory, 'lab-to-kill.ts');
    await writeFile(
      script,
      `import { containedBuild } from ${JSON.stringify(join(import.meta.dirname, 'contained-build.ts'))};
import { buildLimits } from ${JSON.stringify(join(import.meta.dirname, '../build-watch.ts'))};
const [line, directory, image] = process.argv.slice(2);
await containedBuild({ line, directory, image, limits: buildLimits, signal: new AbortController().signal });`,
    );
    const { NODE_OPTIONS: _, ...env } = process.env;
    const args = ['--conditions=raft-lab:source', script, marked(`: > again; ${sleeps}`), folder, echoImage];
    const lab = spawn(process.execPath, args, { env, stdio: 'ignore' });
    await eventually(() => stat(join(folder, 'again')));
    lab.kill('SIGKILL');
    await once(lab, 'exit');
    await eventually(async () => expect(await containersOf(directory)).toEqual([]));
  });
});

async function containersOf(mark: string): Promise<string[]> {
  const containers = await (
    await requireEngine()
  ).listContainers({ all: true, filters: { label: [runLabel] } });
  return containers.filter(({ Command }) => Command.includes(mark)).map(({ Id }) => Id);
}
