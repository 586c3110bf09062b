/** The port to a node's memory: its log, its vote, and its snapshots. */
import type { Configuration } from '../core/configuration.ts';
import type { LogWrite } from '../core/effects.ts';
import type { Snapshot } from '../core/entry.ts';
import type { NodeId } from '../core/ids.ts';
import type { RecoveredState } from '../core/state.ts';
import type { Disk } from './disk.ts';

export interface LogStorage extends AsyncDisposable {
  /**
   * Writes in the order of the calls; `done` is called when this write and all before it would survive a loss
   * of power.
   */
  append(write: LogWrite, done: () => void): void;
  /**
   * Resolves when the snapshot would survive a loss of power. The log does not follow on it before a write
   * says so.
   */
  saveSnapshot(snapshot: Snapshot): Promise<void>;
}

export interface StorageOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly node: NodeId;
  /** The configuration in an empty directory. */
  readonly firstConfiguration: Configuration;
  /** The disk has no room (true), or has room again (false). Writes wait meanwhile. */
  readonly onFull: (full: boolean) => void;
  /** The disk failed, and nothing more can be promised: the node has to stop. */
  readonly onFailure: (error: Error) => void;
  /** A log file is followed by a new one when it has grown to this; 16 MiB unless given. */
  readonly fileBytesMax?: number;
}

export interface OpenedStorage {
  readonly log: LogStorage;
  readonly recovered: RecoveredState;
}

/** @throws StorageError if this node cannot go on from the content of the directory. */
export type OpenStorage = (options: StorageOptions) => Promise<OpenedStorage>;

export type StorageErrorCode = 'damaged' | 'foreign' | 'in-use' | 'unreadable';

/**
 * The disk's content cannot be used: `damaged` (a checksum is wrong), `foreign` (another node's), `in-use`
 * (another process has it open), or `unreadable`.
 */
export class StorageError extends Error {
  override readonly name = 'StorageError';
  readonly code: StorageErrorCode;

  constructor(code: StorageErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
