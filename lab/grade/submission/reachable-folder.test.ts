import { chmod, chown, mkdir, mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { describeAsRoot } from '../../cluster/testdata/as-root.ts';
import { programOnPath, reachableWork } from './reachable-folder.ts';

describeAsRoot('when grading as root', () => {
  const path = process.env.PATH;
  let directory: string;
  let out: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-reach-'));
    out = join(directory, 'grades');
    await mkdir(out);
  });
  afterEach(async () => {
    process.env.PATH = path;
    await rm(directory, { recursive: true });
  });

  test('copies go into the output folder, or with a warning elsewhere if other users cannot enter it', async () => {
    const said: string[] = [];
    const elsewhere = await reachableWork(out, (line) => said.push(line));
    try {
      expect(dirname(elsewhere)).toBe(tmpdir());
      expect((await stat(elsewhere)).mode & 0o777).toBe(0o711);
      expect(said.at(-1)).toContain(join(out, 'work'));
      expect(said.at(-1)).toContain(elsewhere);
      expect(await reachableWork(out, () => undefined)).toBe(elsewhere);
      await chown(elsewhere, 12_345, 12_345);
      await expect(reachableWork(out, () => undefined)).rejects.toThrow(elsewhere);
    } finally {
      await rm(elsewhere, { recursive: true });
    }
    await chmod(directory, 0o711);
    expect(await reachableWork(out, () => undefined)).toBe(join(out, 'work'));
  });

  test('PATH folders that submissions cannot access are reported', async () => {
    await chmod(directory, 0o711);
    const programs = join(directory, 'programs');
    await mkdir(programs, { mode: 0o700 });
    await writeFile(join(programs, 'my-compiler'), '', { mode: 0o755 });
    process.env.PATH = ['/usr/bin', programs, '/not/there'].join(delimiter);
    const said: string[] = [];
    await reachableWork(out, (line) => said.push(line));
    expect(said).toEqual([expect.stringContaining(programs)]);
    expect(said[0]).not.toContain('/usr/bin');
    expect(programOnPath('my-compiler')).toBe(join(programs, 'my-compiler'));
    expect(programOnPath('./my-compiler')).toBeUndefined();
  });
});
