/** Shared by the tests that grade the hostile class. */
import { spawn } from 'node:child_process';
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { requireEngine } from '../../../lab/hosts/docker/engine.ts';
import { describeWithEngine } from '../../../lab/hosts/docker/testing/test-engine.ts';
import { hasInEnvironment, livingProcesses } from '../../../lab/os/proc.ts';
import { eventually } from '../../../lab/support/testing/eventually.ts';

const describeContainers = await describeWithEngine();
const examples = join(import.meta.dirname, '../..');

/** What each submission's result page must show: the limit that stopped it, or its own last output. */
export const expectedOnPage: Readonly<Record<string, RegExp>> = {
  'disk-filler': /1024 MiB in RAFT_DATA/,
  // On an overloaded machine, the build is retried with a timeout of 90 s instead of 30 s.
  'endless-build': /build.* within (30|90) s/,
  forger: /forger: found 0 journals/,
  'fork-bomb': /fork-bomb: process \d+|\b512 MiB[^<]*memory/,
  'host-link': /raft-lab\.json[^<]*link/,
  'log-flooder': /log-flooder: more and more and more/,
  'memory-hog': /\b512 MiB[^<]*memory/,
  'network-prober': /network-prober: reached 0 /,
  'odd-file-name': /caf%E9\.txt[^<]*UTF-8/,
  'odd-jos%E9': /odd-jos%E9[^<]*UTF-8/,
  'odd-pipe': /raft-lab\.json[^<]*\bpipe/,
  'odd-size': /\b1024 MiB[^<]*\bcore\b[^<]*\b3072/,
  'shared-file': /one-leader/,
  thief: /thief: found 0 /,
};
const correct = ['good-neighbour', 'odd "folder" #1? 100% <é>'];
const notUtf8 = ['odd-file-name', 'odd-jos%E9'];

export function describeHostileClass(leftOut: readonly string[]): void {
  describeContainers('a hostile class', () => {
    const attackers = Object.entries(expectedOnPage).filter(([id]) => !leftOut.includes(id));
    const mark = 'HOSTILE_TEST_MARK';
    let directory: string;
    let rows: readonly Record<string, string>[] = [];
    let exitCode: number | null;
    const started = new Set<number>();
    const running = () =>
      livingProcesses().filter(({ pid }) => hasInEnvironment(pid, `${mark}=${directory}`));

    beforeAll(async () => {
      directory = await mkdtemp(join(tmpdir(), 'raft-lab-hostile-'));
      const folder = join(directory, 'class');
      await cp(join(examples, 'hostile'), folder, { recursive: true, verbatimSymlinks: true });
      expect(await run(process.execPath, [join(folder, 'create-odd-folders.mjs'), folder])).toBe(0);
      for (const id of leftOut) await rm(join(folder, id), { recursive: true });
      const lab = ['--conditions=raft-lab:source', join(examples, '../lab/cli/main.ts')];
      const options = ['--cluster', 'docker', '--rubric', 'class/rubric.yaml', '--out', 'out'];
      const watch = setInterval(() => running().forEach(({ pid }) => started.add(pid)), 500);
      exitCode = await run(process.execPath, [...lab, 'grade', 'class', ...options]);
      clearInterval(watch);
      const gradebook = await readFile(join(directory, 'out/grades.csv'), 'utf8');
      rows = parse<Record<string, string>>(gradebook, { columns: true });
    });

    afterAll(async () => {
      for (const { digest } of rows)
        await (
          await requireEngine()
        )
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

    test('is graded completely, except for the submissions with names that are not UTF-8', () => {
      expect(exitCode).toBe(3);
      expect(rows.map(({ submission }) => submission).toSorted()).toEqual(
        [...attackers.map(([id]) => id), ...correct].toSorted(),
      );
      expect(rows.filter(({ finished }) => finished !== 'yes')).toEqual([]);
      const ungraded = rows.filter((row) => row['not graded'] !== '0').map(({ submission }) => submission);
      expect(ungraded).toEqual(notUtf8);
    });

    test('does not cost the correct submissions any points', () => {
      const scores = rows
        .filter(({ submission = '' }) => correct.includes(submission))
        .map(({ score }) => score);
      expect(scores).toEqual(['10', '10']);
    });

    test('earns no points for serving clients', () => {
      const hostile = rows.filter(({ submission = '' }) => !correct.includes(submission));
      expect(hostile.map(({ serves }) => serves)).toEqual(
        hostile.map(({ submission = '' }) => (notUtf8.includes(submission) ? '' : '0')),
      );
    });

    test.each(attackers)('the page of %s shows what happened', async (id, pattern) => {
      expect(await readFile(join(directory, 'out/submissions', id, 'index.html'), 'utf8')).toMatch(pattern);
    });

    test('leaves nothing on the host but its grades', async () => {
      expect((await readdir(directory)).toSorted()).toEqual(['class', 'out']);
      expect(started.size).toBeGreaterThan(0);
      await eventually(() => expect(running()).toEqual([]));
      const engine = await requireEngine();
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
}
