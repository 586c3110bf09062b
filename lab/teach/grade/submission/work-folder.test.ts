import { chmod, chown, mkdir, mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { describeAsRoot } from '../../../hosts/testdata/as-root.ts';
import { programOnPath, accessibleWorkFolder } from './work-folder.ts';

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

  test('copies go into a temporary folder of their own, which other users may enter', async () => {
    const copies = await accessibleWorkFolder(out, () => undefined);
    try {
      expect(dirname(copies)).toBe(tmpdir());
      expect((await stat(copies)).mode & 0o777).toBe(0o711);
      expect(await accessibleWorkFolder(out, () => undefined)).toBe(copies);
      await chown(copies, 12_345, 12_345);
      await expect(accessibleWorkFolder(out, () => undefined)).rejects.toThrow(copies);
    } finally {
      await rm(copies, { recursive: true });
    }
  });

  test('PATH folders that submissions cannot access are reported', async () => {
    await chmod(directory, 0o711);
    const programs = join(directory, 'programs');
    await mkdir(programs, { mode: 0o700 });
    await writeFile(join(programs, 'my-compiler'), '', { mode: 0o755 });
    process.env.PATH = ['/usr/bin', programs, '/not/there'].join(delimiter);
    const printed: string[] = [];
    await rm(await accessibleWorkFolder(out, (line) => printed.push(line)), { recursive: true });
    expect(printed).toEqual([expect.stringContaining(programs)]);
    expect(printed[0]).not.toContain('/usr/bin');
    expect(programOnPath('my-compiler')).toBe(join(programs, 'my-compiler'));
    expect(programOnPath('./my-compiler')).toBeUndefined();
  });
});
