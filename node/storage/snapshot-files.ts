/**
 * Stores snapshots as `snapshots/<index>-<term>.snapshot`. Each is created atomically: written to a temporary
 * file, flushed, then renamed.
 */
import type { Position, Snapshot } from '../core/entry.ts';
import { ByteWriter, MalformedBytes } from '../encoding/bytes.ts';
import { crc32c } from '../encoding/crc32c.ts';
import { configurationFormat, positionFormat } from '../encoding/entries.ts';
import { bytes, decode, record, u32, versioned } from '../encoding/formats.ts';
import { createAtomically, type Disk } from './disk.ts';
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

  /** Resolves once the snapshot is durable. */
  async save(snapshot: Snapshot): Promise<void> {
    const name = nameOf(snapshot.base);
    // Use a unique temporary name, because a local snapshot and one from the leader can be saved concurrently
    // with the same index and term.
    this.#saves += 1;
    const unfinished = `${name}.${this.#saves}.new`;
    const file = await createAtomically(this.#disk, this.#directory, name, fileOf(snapshot), unfinished);
    await file.close();
  }

  /** @throws StorageError `damaged` if the snapshot is missing or corrupt. The log is unusable without it. */
  async load(base: Position): Promise<Snapshot> {
    const path = `${this.#directory}/${nameOf(base)}`;
    try {
      return snapshotIn(await this.#disk.read(path));
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new StorageError(
        'damaged',
        `${path}: cannot read the snapshot that the log depends on: ${reason}. ` +
          'Do not reuse this data: remove the node from the cluster, and add a new node under an unused name.',
        { cause: error },
      );
    }
  }

  /**
   * Removes the snapshots that are older than `base`, where the log now starts. Newer snapshots are kept,
   * because the log may be about to be compacted to one of them.
   */
  async removeBefore(base: Position): Promise<void> {
    await this.#remove((name) => Number.parseInt(name, 10) < base.index);
  }

  /**
   * Removes all snapshots except the one at `base`, and all temporary files. Must not be called while a
   * snapshot is being saved.
   */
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

/** Encodes a snapshot, followed by its checksum. */
function fileOf(snapshot: Snapshot): Uint8Array {
  const writer = new ByteWriter(snapshot.data.length + 1_024);
  format.write(writer, snapshot);
  writer.u32(writer.checksum(0, writer.length));
  return writer.finish();
}

function snapshotIn(file: Uint8Array): Snapshot {
  const content = file.subarray(0, -checksumBytes);
  if (file.length < checksumBytes || crc32c(content) !== decode(u32, file.subarray(-checksumBytes))) {
    throw new MalformedBytes('checksum mismatch');
  }
  return decode(format, content);
}
