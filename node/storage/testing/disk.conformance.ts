/** The behaviour of every implementation of `Disk` while nothing crashes. */
import { describe, expect, test } from '@jest/globals';
import { createWhole, type Disk } from '../disk.ts';

/** @param use calls back with a disk, and a directory on it that is there and empty. */
export function describeDisk(
  name: string,
  use: (work: (disk: Disk, directory: string) => Promise<void>) => Promise<void>,
): void {
  const textOf = async (disk: Disk, path: string): Promise<string> =>
    Buffer.from(await disk.read(path)).toString('latin1');
  const onDisk = (work: (disk: Disk, directory: string) => Promise<void>) => () => use(work);

  describe(name, () => {
    test(
      'a new file is empty whatever was there, an existing one keeps what it has',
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
      'a large file is read as it was written',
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
      'what is missing is an error, unless it is to be removed',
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
      'names are listed, changed and removed',
      onDisk(async (disk, directory) => {
        const inside = `${directory}/inside`;
        await disk.makeDirectory(inside);
        for (const [file, text] of Object.entries({ a: 'of a', b: 'of b', c: 'of c' })) {
          await (await createWhole(disk, inside, file, Buffer.from(text))).close();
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
      'a file that is made whole stays open under its name',
      onDisk(async (disk, directory) => {
        const file = await createWhole(disk, directory, 'file', Buffer.from('first-'));
        await file.write(Buffer.from('second'), 6);
        await file.close();
        expect(await disk.list(directory)).toEqual(['file']);
        expect(await textOf(disk, `${directory}/file`)).toBe('first-second');
      }),
    );

    test(
      'a sleep ends',
      onDisk((disk) => disk.sleep(1)),
    );
  });
}
