/** Implements `Disk` on the real file system. */
import { constants, write } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Disk } from './disk.ts';

/**
 * The `open` flag that makes every write durable. On Linux, O_DSYNC makes a separate `fdatasync` call
 * unnecessary. That saves a round trip to the thread pool, about a third of the time of a write. On other
 * systems O_DSYNC is weaker or missing, so it is not used.
 */
const flushOnWrite = process.platform === 'linux' ? constants.O_DSYNC : 0;

/** `fs.write` as a promise. It allocates fewer promises per write than `FileHandle.write`. */
const writeAt = promisify(write);

export const fileSystemDisk: Disk = {
  async makeDirectory(path) {
    await mkdir(path, { recursive: true });
  },
  list: (directory) => readdir(directory),
  read: (path) => readFile(path),
  async open(path, state, flushes = true) {
    const begin = state === 'new' ? constants.O_CREAT | constants.O_TRUNC : 0;
    const flag = flushes ? flushOnWrite : 0;
    const handle = await open(path, constants.O_RDWR | begin | flag);
    const writeAll = async (bytes: Uint8Array, position: number): Promise<void> => {
      for (let at = 0; at < bytes.length;) {
        at += (await writeAt(handle.fd, bytes, at, bytes.length - at, position + at)).bytesWritten;
      }
    };
    return {
      async write(bytes, position) {
        await writeAll(bytes, position);
        if (flushes && flag === 0) await handle.datasync();
      },
      truncate: (length) => handle.truncate(length),
      async flush() {
        // After a failed flush, Linux keeps the data in the page cache but marks it as written, even for later
        // processes. Such data reaches the disk only if it is written again.
        const { size } = await handle.stat();
        const { buffer, bytesRead } = await handle.read(Buffer.alloc(size), 0, size, 0);
        await writeAll(buffer.subarray(0, bytesRead), 0);
        await handle.sync();
      },
      close: () => handle.close(),
    };
  },
  rename,
  remove: (path) => rm(path, { force: true }),
  async flushDirectory(path) {
    await using directory = await open(path, 'r');
    await directory.sync();
  },
  sleep: (ms) => sleep(ms),
};
