/**
 * Snapshots as files, `snapshots/<index>-<term>.snapshot`: written beside their place, flushed, and renamed,
 * so that one is there whole or not at all.
 */
import type { Position, Snapshot } from '../core/entry.ts';
import { ByteWriter, MalformedBytes } from '../encoding/bytes.ts';
import { crc32c } from '../encoding/crc32c.ts';
import { configurationFormat, positionFormat } from '../encoding/entries.ts';
import { bytes, decode, record, u32, versioned } from '../encoding/formats.ts';
import { createWhole, type Disk } from './disk.ts';
import { StorageError } from './storage.ts';

const format = versioned(
  'raft-lab-snapshot/1',
  record<Snapshot>({ base: positionFormat, configuration: configurationFormat, data: bytes }),
);
const checksumBytes = 4;

export class SnapshotFiles {
  readonly #disk: Disk;
  readonly #directory: string;
  #saves = 0;

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  /** Resolves when the snapshot would survive a loss of power. */
  async save(snapshot: Snapshot): Promise<void> {
    const name = nameOf(snapshot.base);
    // A snapshot of this node's own and one from the leader may stand at the same place.
    this.#saves += 1;
    const unfinished = `${name}.${this.#saves}.new`;
    const file = await createWhole(this.#disk, this.#directory, name, fileOf(snapshot), unfinished);
    await file.close();
  }

  /**
   * @throws StorageError (`damaged`) when it is missing or its checksum is wrong: the log cannot be
   * understood without it.
   */
  async load(base: Position): Promise<Snapshot> {
    const path = `${this.#directory}/${nameOf(base)}`;
    try {
      return snapshotIn(await this.#disk.read(path));
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new StorageError(
        'damaged',
        `${path}: the log follows on this snapshot, and it cannot be read: ${reason}. ` +
          'Do not go on with this data: remove the node, and add a new one under a name that was never used.',
        { cause: error },
      );
    }
  }

  /** Removes those that came before the one at `base`. Later ones may be about to take its place. */
  async removeBefore(base: Position): Promise<void> {
    await this.#remove((name) => Number.parseInt(name, 10) < base.index);
  }

  /** Removes every other one, finished or not: for when nothing is being saved. */
  async keepOnly(base: Position): Promise<void> {
    const kept = nameOf(base);
    await this.#remove((name) => name !== kept);
  }

  async #remove(superfluous: (name: string) => boolean): Promise<void> {
    for (const name of await this.#disk.list(this.#directory)) {
      if (superfluous(name)) await this.#disk.remove(`${this.#directory}/${name}`);
    }
  }
}

function nameOf({ index, term }: Position): string {
  return `${index}-${term}.snapshot`;
}

/** The snapshot, and then its checksum. */
function fileOf(snapshot: Snapshot): Uint8Array {
  const writer = new ByteWriter(snapshot.data.length + 1_024);
  format.write(writer, snapshot);
  writer.u32(crc32c(writer.view(0)));
  return writer.finish();
}

function snapshotIn(file: Uint8Array): Snapshot {
  const content = file.subarray(0, -checksumBytes);
  if (file.length < checksumBytes || crc32c(content) !== decode(u32, file.subarray(-checksumBytes))) {
    throw new MalformedBytes('its checksum is wrong');
  }
  return decode(format, content);
}
