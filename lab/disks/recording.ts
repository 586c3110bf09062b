/** What a recorded disk offers to the crash-point test cases, beyond the disk faults of every cluster. */
import { describeSkip, type Skip } from '../support/check-outcome.ts';
import { LabError } from '../support/lab-error.ts';
import type { DirectoryState } from './record/directory-state.ts';
import type { FileOperation } from './record/operation.ts';

/** The directory's contents are `base.after(operations)`. */
export interface FileRecord {
  /** The state before the first of `operations`. All of it is durable. */
  readonly base: DirectoryState;
  /** In order, with consecutive indexes. A wipe, a power cut and `restore` empty this list; a kill does not. */
  readonly operations: readonly FileOperation[];
}

/** A fault that affects one call. */
export type CallFault = {
  /** Counts only the calls on the file with this `Operation.path`. By default, calls on all files count. */
  readonly path?: string | undefined;
  /**
   * Which call to affect, from 1. Counting begins when the fault is injected, and again whenever the node
   * starts. Each `Write` with `isCall`, or each `Flush`, is one call.
   */
  readonly nth: number;
} & (
  | /**
     * `fail` returns ENOSPC. `shorten` writes the first half of the bytes. `shorten-then-fail` also makes the next
     * write fail, as a disk does that fills up during a write. `block` holds the call.
     */
    { readonly call: 'write'; readonly effect: 'fail' | 'shorten' | 'shorten-then-fail' | 'block' }
  /** `fail` returns EIO, and the file's unflushed writes stay unflushed until it is written again. */
  | { readonly call: 'flush'; readonly effect: 'fail' | 'block' }
);

/** Disposing of it cancels the fault, and lets a blocked call continue. */
export interface InjectedDiskFault extends Disposable {
  /** Resolves when the fault has affected a call. It never rejects, and may never resolve. */
  readonly hit: Promise<void>;
}

/** Each setting lasts until its result is disposed of, across restarts, power cuts and wipes. */
export interface DiskRecording {
  /**
   * Returns the index that the next operation will get. Every call that has returned to the node so far has a
   * lower index.
   */
  position(): number;
  /** Keeps all later operations in the record. By default, durable operations are merged into `base`. */
  keepOperations(): Disposable;
  /** Makes each flush take this long, so that a response that does not wait for its flush arrives first. */
  holdFlushes(ms: number): Disposable;
  /** Replaces any earlier fault. */
  inject(fault: CallFault): InjectedDiskFault;
  /**
   * Returns the record of a node that is down. Later operations do not change the result.
   * @throws IncompleteRecord if the record does not explain the real directory
   */
  read(): Promise<FileRecord>;
  /** Replaces the directory of a node that is down with `state`, which becomes the base of an empty record. */
  restore(state: DirectoryState): Promise<void>;
}

/** Why a check is skipped, if a limit of the recorder is the cause. The check may work on a loop device. */
export class RecorderSkip implements Skip {
  readonly reason: string;
  readonly remedy =
    'Run as root with RAFT_LAB_DISKS=loop, or test without disk faults (RAFT_LAB_DISKS=none).';

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** Ends a test that the recorder cannot support. This is never the node's fault. */
export class RecorderLimit extends LabError {
  readonly skip: RecorderSkip;

  constructor(skip: RecorderSkip) {
    super('environment', describeSkip(skip));
    this.skip = skip;
  }
}

/** Thrown by a power cut and by `read`, if the recorder has not seen all changes or cannot restore them. */
export class IncompleteRecord extends RecorderLimit {
  /** @param cause a clause, such as "the node used asynchronous I/O" */
  constructor(cause: string) {
    super(
      new RecorderSkip(
        `the recorder cannot tell what a power cut would leave in the data directory, because ${cause}`,
      ),
    );
  }
}
