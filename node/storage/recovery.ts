/** Rebuilds a node's persistent state from its log records. */
import type { LogBase } from '../core/effects.ts';
import type { Entry, HardState } from '../core/entry.ts';
import type { NodeId } from '../core/ids.ts';
import type { RecoveredState } from '../core/state.ts';
import { formatVersion, type LogRecord } from './records.ts';
import { StorageError } from './storage.ts';

/** Replays records in order, file by file, and keeps the final state. */
export class Recovery {
  readonly #node: NodeId;
  #base: LogBase | null = null;
  #hardState: HardState = { term: 0, votedFor: null, commit: 0 };
  #entries: Entry[] = [];

  constructor(node: NodeId) {
    this.#node = node;
  }

  replay(file: string, records: readonly LogRecord[]): void {
    for (const [position, record] of records.entries()) {
      if ((record.kind === 'file') !== (position === 0)) {
        throw new StorageError('damaged', `${file}: expected exactly one file header, as the first record.`);
      }
      switch (record.kind) {
        case 'file':
          this.#checkOwner(file, record.version, record.node);
          break;
        case 'base':
          this.#base = { position: record.base, configuration: record.configuration };
          break;
        case 'entry':
          // A gap in the indexes means that earlier log files were deleted. `result` later checks that the
          // snapshot covers the missing entries.
          if (record.entry.index !== (this.#entries.at(-1)?.index ?? NaN) + 1) this.#entries = [];
          this.#entries.push(record.entry);
          break;
        case 'truncate':
          while ((this.#entries.at(-1)?.index ?? -1) >= record.from) this.#entries.pop();
          break;
        case 'hard-state':
          this.#hardState = record.hardState;
      }
    }
  }

  #checkOwner(file: string, version: number, node: NodeId): void {
    if (version !== formatVersion) {
      throw new StorageError(
        'foreign',
        `${file}: the format version is ${version}, but this node reads version ${formatVersion}.`,
      );
    }
    if (node !== this.#node) {
      throw new StorageError(
        'foreign',
        `${file}: this is the log of node ${node}, but RAFT_ID is ${this.#node}. Give each node its own RAFT_DATA.`,
      );
    }
  }

  result(directory: string): Omit<RecoveredState, 'snapshot'> {
    const index = this.#base?.position.index ?? 0;
    const entries = this.#entries.filter((entry) => entry.index > index);
    const first = entries[0]?.index ?? index + 1;
    if (this.#base === null || first !== index + 1) {
      throw new StorageError(
        'damaged',
        `${directory}: the log should start after index ${index}, but its first entry is ${first}. A log file is missing.`,
      );
    }
    const { position: base, configuration } = this.#base;
    return { hardState: this.#hardState, base, entries, configuration };
  }
}
