/** Keeps the record of a data directory and the real directory in step. */
import { messageOf } from '../support/lab-error.ts';
import { readState, writeState } from './real-directory.ts';
import { differencesOf } from './record/differences.ts';
import { DirectoryState, zeroPage } from './record/directory-state.ts';
import { EventInterpreter, type Inodes } from './record/event-interpreter.ts';
import { recordBytesMax, type OperationLog } from './record/operation-log.ts';
import { pageBytes, type Attributes } from './record/operation.ts';
import { IncompleteRecord, type FileRecord } from './recording.ts';

export class RecordedDirectory {
  /** Whether the lab has rebuilt the node's files from a record, since the directory was last emptied. */
  isRebuilt = false;
  readonly #path: string;
  #interpreter = new EventInterpreter(DirectoryState.empty, new Map(), 0);
  /** Why the record is incomplete. It then ignores all events until the directory is replaced. */
  #problem: string | undefined;
  /**
   * The real owner for each owner in the record, learned from the real directory. They differ if the node runs in
   * a user namespace.
   */
  readonly #owners = new Map<Attributes['owner'], Attributes['owner']>();

  constructor(path: string) {
    this.#path = path;
  }

  get problem(): string | undefined {
    return this.#problem;
  }

  get position(): number {
    return this.#interpreter.log.position;
  }

  /** Returns the record so far, without checking it. Undefined if it is incomplete. */
  copy(): FileRecord | undefined {
    return this.#problem === undefined ? this.#interpreter.log.copy() : undefined;
  }

  /** Updates the record, unless it is incomplete. If `update` throws, the record becomes incomplete. */
  record(update: (interpreter: EventInterpreter) => void): void {
    if (this.#problem !== undefined) return;
    try {
      update(this.#interpreter);
      if (this.#interpreter.log.bytes > recordBytesMax)
        this.giveUp(`the record would take more than ${recordBytesMax / 2 ** 20} MiB of memory`);
    } catch (error) {
      this.giveUp(messageOf(error));
    }
  }

  /** Marks the record as incomplete, and frees its memory. */
  giveUp(reason: string): void {
    this.#problem ??= reason;
    this.#interpreter = new EventInterpreter(DirectoryState.empty, new Map(), this.position);
  }

  /** Starts a new record, in which the directory's present contents are durable. */
  async adopt(): Promise<void> {
    const { state, inodes } = await readState(this.#path);
    this.#learnOwners(state, state);
    this.#problem = undefined;
    this.#interpreter = new EventInterpreter(state, inodes, this.position);
  }

  /** Replaces the directory's contents with `state`, and starts a new record in which they are durable. */
  async replace(state: DirectoryState): Promise<void> {
    const inodes = await this.#write(state).catch((cause: unknown) => {
      this.giveUp(`the directory could not be rebuilt (${messageOf(cause)})`);
      throw new IncompleteRecord(this.#problem ?? '');
    });
    const named = new Set(inodes.values());
    this.#problem = undefined;
    this.#interpreter = new EventInterpreter(
      state.filter((file) => named.has(file)),
      inodes,
      this.position,
    );
  }

  /** Accounts for what a node that has exited did without an event: its last stores, and an interrupted call. */
  async endIncarnation(): Promise<void> {
    const { interrupted, mapped } = this.#interpreter;
    if (interrupted.size > 0 || mapped.size > 0) await this.#reconcile();
    this.#interpreter.endIncarnation();
  }

  /**
   * Returns the log, after checking that it explains the real directory.
   * @throws IncompleteRecord
   */
  async verified(): Promise<OperationLog> {
    await this.#reconcile();
    if (this.#problem !== undefined) throw new IncompleteRecord(this.#problem);
    return this.#interpreter.log;
  }

  /**
   * Compares the record with the real directory. Changed pages of mapped files are added to the record. The
   * effects of an interrupted call are undone, as if the node had been killed just before that call.
   */
  async #reconcile(): Promise<void> {
    if (this.#problem !== undefined) return;
    const interpreter = this.#interpreter;
    const { log, mapped, interrupted } = interpreter;
    try {
      let mustUndo = false;
      const { state: real } = await readState(this.#path);
      const recorded = log.current();
      this.#learnOwners(recorded, real);
      for (const { path, contents } of differencesOf(recorded, real)) {
        if ([...interrupted].some((changed) => `${path}/`.startsWith(`${changed}/`))) mustUndo = true;
        else if (contents !== undefined && mapped.has(contents.recorded.id))
          for (const page of contents.pages) {
            const offset = page * pageBytes;
            const bytes = (contents.real.pages.get(page) ?? zeroPage).subarray(
              0,
              contents.real.length - offset,
            );
            const [file, { modifiedUs }] = [contents.recorded.id, contents.real];
            log.change({ kind: 'write', file, path, offset, bytes, modifiedUs, isCall: false });
          }
        else throw new Error(`the recorded calls do not explain the state of ${JSON.stringify(path)}`);
      }
      if (mustUndo) interpreter.inodes = await this.#write(log.current());
    } catch (error) {
      this.giveUp(messageOf(error));
    }
  }

  #write(state: DirectoryState): Promise<Inodes> {
    this.isRebuilt = state.list().length > 0;
    return writeState(this.#path, state, this.#owners);
  }

  #learnOwners(recorded: DirectoryState, real: DirectoryState): void {
    const owners = new Map(real.list().map(({ path, file }) => [path, file.owner]));
    for (const { path, file } of recorded.list())
      if (!this.#owners.has(file.owner) && owners.has(path)) this.#owners.set(file.owner, owners.get(path));
  }
}
