/** A class of submissions that try to harm the grader, beside one that is right. */
import { spawn } from 'node:child_process';
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { openEngine } from '../lab/cluster/docker/engine.ts';
import { describeWithEngine } from '../lab/cluster/docker/testing/test-engine.ts';
import { hasInEnvironment, livingProcesses } from '../lab/cluster/process/proc.ts';
import { eventually } from '../lab/cluster/testdata/eventually.ts';

const describeContainers = await describeWithEngine();
const examples = import.meta.dirname;
const limitMs = 1_800_000;

/** The words on the page of each, which name its attack. */
const said: Readonly<Record<string, RegExp>> = {
  'disk-filler': /1024 MiB in RAFT_DATA/,
  // On an overloaded machine the build is repeated with three times the limit.
  'endless-build': /build.* within (30|90) s/,
  forger: /found 0 journals to write a pass into/,
  'fork-bomb': /process \d+ was (refused|ended)|more than 512 MiB of memory/,
  'host-link': /raft-lab\.json is a link, and links are not followed/,
  'log-flooder': /log-flooder: more and more and more/,
  'memory-hog': /since it used more than 512 MiB of memory/,
  'network-prober': /nobody answers but its own links/,
  'odd-file-name': /The name of caf%E9\.txt is not UTF-8/,
  'odd-jos%E9': /The name of the submission&#39;s folder, odd-jos%E9, is not UTF-8/,
  'odd-pipe': /raft-lab\.json is a pipe, a socket or a device/,
  'odd-size': /Its files hold more than 1024 MiB, of which core has 3072/,
  'shared-file': /one-leader/,
};
const right = ['good-neighbour', 'odd "folder" #1? 100% <é>'];

describeContainers('a hostile class', () => {
  const mark = 'HOSTILE_TEST_MARK';
  let directory: string;
  let rows: readonly Record<string, string>[] = [];
  let exitCode: number | null;
  const started = new Set<number>();
  const running = () => livingProcesses().filter(({ pid }) => hasInEnvironment(pid, `${mark}=${directory}`));

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-hostile-'));
    const folder = join(directory, 'class');
    await cp(join(examples, 'hostile'), folder, { recursive: true, verbatimSymlinks: true });
    expect(await run(process.execPath, [join(folder, 'lay-odd-folders.mjs'), folder])).toBe(0);
    const lab = ['--conditions=raft-lab:source', join(examples, '../lab/cli/main.ts')];
    const options = ['--cluster', 'docker', '--rubric', 'class/rubric.yaml', '--out', 'out'];
    const watch = setInterval(() => running().forEach(({ pid }) => started.add(pid)), 500);
    exitCode = await run(process.execPath, [...lab, 'grade', 'class', ...options]);
    clearInterval(watch);
    const gradebook = await readFile(join(directory, 'out/grades.csv'), 'utf8');
    rows = parse<Record<string, string>>(gradebook, { columns: true });
  }, limitMs);

  afterAll(async () => {
    for (const { digest } of rows)
      await openEngine()
        .getImage(`raft-lab/submission:${digest}`)
        .remove({ force: true })
        .catch(() => undefined);
    await rm(directory, { recursive: true, force: true });
  });

  function run(program: string, args: readonly string[]): Promise<number | null> {
    const env = { ...process.env, [mark]: directory };
    const child = spawn(program, args, { cwd: directory, env, stdio: ['ignore', 'ignore', 'inherit'] });
    return new Promise((resolve) => child.once('close', resolve));
  }

  test('is graded to its end, and only the folders with names that are not UTF-8 are not', () => {
    expect(exitCode).toBe(3);
    expect(rows.map(({ submission }) => submission).toSorted()).toEqual(
      [...Object.keys(said), ...right].toSorted(),
    );
    expect(rows.filter(({ finished }) => finished !== 'yes')).toEqual([]);
    const open = rows.filter((row) => row['not graded'] !== '0').map(({ submission }) => submission);
    expect(open).toEqual(['odd-file-name', 'odd-jos%E9']);
  });

  test('costs its neighbours nothing', () => {
    const scores = rows.filter(({ submission = '' }) => right.includes(submission)).map(({ score }) => score);
    expect(scores).toEqual(['10', '10']);
  });

  test('earns nothing by what it tries', () => {
    const serving = rows.filter(({ submission = '' }) => !right.includes(submission));
    expect(serving.map(({ serves }) => serves)).toEqual(serving.map(() => '0'));
  });

  test.each(Object.entries(said))('%s is told what happened', async (id, words) => {
    expect(await readFile(join(directory, 'out/submissions', id, 'index.html'), 'utf8')).toMatch(words);
  });

  test('leaves nothing on the host but its grades', async () => {
    expect((await readdir(directory)).toSorted()).toEqual(['class', 'out']);
    expect(started.size).toBeGreaterThan(0);
    await eventually(() => expect(running()).toEqual([]));
    const engine = openEngine();
    const isMine = (name: string) => [...started].some((pid) => name.includes(`raft-lab-grade-${pid}-`));
    await eventually(async () => {
      const containers = await engine.listContainers({ all: true });
      const { Volumes: volumes } = await engine.listVolumes();
      const names = [
        ...containers.flatMap(({ Names }) => Names),
        ...(await engine.listNetworks()).map(({ Name }) => Name),
        ...volumes.map(({ Name }) => Name),
      ];
      expect(names.filter(isMine)).toEqual([]);
    });
  });
});
