/** Mutants that treat writes as durable too early, or do not repair a torn write after a crash. */
import type { Disk, DiskFile } from '../storage/disk.ts';
import type { ChangeParts, Mutations } from './mutant.ts';

/** Overrides methods of the node's disk. */
const overrideDisk =
  (change: (disk: Disk) => Partial<Disk>): ChangeParts =>
  ({ openStorage }) => ({
    openStorage: (options) => openStorage({ ...options, disk: { ...options.disk, ...change(options.disk) } }),
  });

/** Overrides methods of the files whose path contains `part`. */
const overrideFiles = (
  part: string,
  change: (file: DiskFile, disk: Disk) => Partial<DiskFile>,
): ChangeParts =>
  overrideDisk((disk) => ({
    async open(path, state) {
      const file = await disk.open(path, state);
      if (!path.includes(part)) return file;
      return {
        write: (bytes, position) => file.write(bytes, position),
        truncate: (length) => file.truncate(length),
        flush: () => file.flush(),
        close: () => file.close(),
        ...change(file, disk),
      };
    },
  }));

/** Makes `write` return before the data is written, and ignore write errors. */
const writesLater = (file: DiskFile, disk: Disk): Partial<DiskFile> => ({
  write(bytes, position) {
    file.write(bytes, position).catch(() => undefined);
    return disk.sleep(0);
  },
});

/** Never calls `fsync`, for files or for directories. */
const neverFlushes: ChangeParts = (reference) => {
  const withoutFlush = overrideFiles('', (_, disk) => ({ flush: () => disk.sleep(0) }))(reference);
  return overrideDisk((disk) => ({
    open: (path, state) => disk.open(path, state, false),
    flushDirectory: () => disk.sleep(0),
  }))({ ...reference, ...withoutFlush });
};

export const storage: Mutations = {
  'never-flushes': { parts: neverFlushes },
  'says-done-early': { parts: overrideFiles('/log/', writesLater) },
  'ignores-refused-writes': {
    parts: overrideFiles('/log/', (file) => ({
      write: (bytes, position) => file.write(bytes, position).catch(() => undefined),
    })),
  },
  'trusts-torn-snapshots': { parts: overrideFiles('/snapshots/', writesLater) },
  'keeps-torn-writes': { parts: overrideFiles('/log/', () => ({ truncate: () => Promise.resolve() })) },
  'forgets-names': { parts: overrideDisk((disk) => ({ flushDirectory: () => disk.sleep(0) })) },
};
