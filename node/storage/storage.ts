/** The interface to a node's stable storage: its log, hard state and snapshots. */
import type { Configuration } from '../core/configuration.ts';
import type { LogWrite } from '../core/effects.ts';
import type { Snapshot } from '../core/entry.ts';
import type { NodeId } from '../core/ids.ts';
import type { RecoveredState } from '../core/state.ts';
import type { Disk } from './disk.ts';

export interface LogStorage extends AsyncDisposable {
  /**
   * Queues a write. Writes are applied in order, and `done` is called once this and all earlier writes are
   * durable.
   */
  append(write: LogWrite, done: () => void): void;
  /**
   * Saves a snapshot, and resolves once it is durable. Recovery ignores the snapshot until a log write refers
   * to it in `LogWrite.base`.
   */
  saveSnapshot(snapshot: Snapshot): Promise<void>;
}

export interface StorageOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly node: NodeId;
  /** The initial configuration, used only if the directory is empty. */
  readonly firstConfiguration: Configuration;
  /**
   * Called with true when the disk fills up, and with false when space is free again. Writes are blocked
   * while the disk is full.
   */
  readonly onFull: (full: boolean) => void;
  /** Called when the disk fails. Durability can no longer be guaranteed, so the node must stop. */
  readonly onFailure: (error: Error) => void;
  /** The size at which the log starts a new file. Defaults to 16 MiB. */
  readonly fileBytesMax?: number;
}

export interface OpenedStorage {
  readonly log: LogStorage;
  readonly recovered: RecoveredState;
}

/** @throws StorageError if the node cannot recover from the directory. */
export type OpenStorage = (options: StorageOptions) => Promise<OpenedStorage>;

export type StorageErrorCode = 'damaged' | 'foreign' | 'in-use' | 'unreadable';

/**
 * The data directory is unusable: `damaged` (corrupt or incomplete), `foreign` (from another node or format
 * version), `in-use` (locked by another process) or `unreadable`.
 */
export class StorageError extends Error {
  override readonly name = 'StorageError';
  readonly code: StorageErrorCode;

  constructor(code: StorageErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
