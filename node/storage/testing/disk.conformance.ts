/** Tests that every implementation of `Disk` must pass. Crashes are not covered. */
import { describe, expect, test } from '@jest/globals';
import { createAtomically, type Disk } from '../disk.ts';

/** @param use runs `work` with a disk and an existing, empty directory on it. */
export function describeDisk(
  name: string,
  use: (work: (disk: Disk, directory: string) => Promise<void>) => Promise<void>,
): void {
  const textOf = async (disk: Disk, path: string): Promise<string> =>
    Buffer.from(await disk.read(path)).toString('latin1');
  const onDisk = (work: (disk: Disk, directory: string) => Promise<void>) => () => use(work);

  describe(name, () => {
    test(
      'opening a file as new empties it, and opening it as existing preserves it',
      onDisk(async (disk, directory) => {
        const path = `${directory}/file`;
        const text = (): Promise<string> => textOf(disk, path);
        const first = await disk.open(path, 'new');
        await first.write(Buffer.from('earlier'), 0);
        await first.close();
        const again = await disk.open(path, 'existing');
        await again.write(Buffer.from('L'), 2);
        await again.truncate(5);
        await again.flush();
        expect(await text()).toBe('eaLli');
        await again.write(Buffer.from('far'), 7);
        expect(await text()).toBe('eaLli\0\0far');
        await again.close();
        const begun = await disk.open(path, 'new');
        expect(await text()).toBe('');
        await begun.write(Buffer.from('new'), 0);
        await begun.close();
        expect(await text()).toBe('new');
      }),
    );

    test(
      'a large file is read back unchanged',
      onDisk(async (disk, directory) => {
        const bytes = Buffer.from(Array.from({ length: 100_000 }, (_, at) => at % 251));
        const file = await disk.open(`${directory}/large`, 'new');
        await file.write(bytes.subarray(0, 60_001), 0);
        await file.write(bytes.subarray(60_001), 60_001);
        await file.close();
        expect(bytes.equals(await disk.read(`${directory}/large`))).toBe(true);
      }),
    );

    test(
      'every operation on a missing file fails with ENOENT, except remove',
      onDisk(async (disk, directory) => {
        const missing = { code: 'ENOENT' };
        await expect(disk.open(`${directory}/none`, 'existing')).rejects.toMatchObject(missing);
        await expect(disk.read(`${directory}/none`)).rejects.toMatchObject(missing);
        await expect(disk.rename(`${directory}/none`, `${directory}/some`)).rejects.toMatchObject(missing);
        await expect(disk.list(`${directory}/none`)).rejects.toMatchObject(missing);
        await expect(disk.open(`${directory}/none/file`, 'new')).rejects.toMatchObject(missing);
        await disk.remove(`${directory}/none`);
      }),
    );

    test(
      'files can be listed, renamed and removed',
      onDisk(async (disk, directory) => {
        const inside = `${directory}/inside`;
        await disk.makeDirectory(inside);
        for (const [file, text] of Object.entries({ a: 'of a', b: 'of b', c: 'of c' })) {
          await (await createAtomically(disk, inside, file, Buffer.from(text))).close();
        }
        await disk.makeDirectory(inside);
        await disk.rename(`${inside}/a`, `${inside}/b`);
        await disk.remove(`${inside}/c`);
        await disk.flushDirectory(inside);
        expect(await disk.list(inside)).toEqual(['b']);
        expect(await textOf(disk, `${inside}/b`)).toBe('of a');
      }),
    );

    test(
      'an atomically created file stays open under its final name',
      onDisk(async (disk, directory) => {
        const file = await createAtomically(disk, directory, 'file', Buffer.from('first-'));
        await file.write(Buffer.from('second'), 6);
        await file.close();
        expect(await disk.list(directory)).toEqual(['file']);
        expect(await textOf(disk, `${directory}/file`)).toBe('first-second');
      }),
    );

    test(
      'sleep resolves',
      onDisk((disk) => disk.sleep(1)),
    );
  });
}
