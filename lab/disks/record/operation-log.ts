/** The operations on a directory, after a base state into which the durable ones are merged from time to time. */
import type { FileRecord } from '../recording.ts';
import type { DirectoryState } from './directory-state.ts';
import { Durability } from './durability.ts';
import {
  isChange,
  pageBytes,
  remainsOfLost,
  rootDirectory,
  type AttributeChange,
  type Change,
  type FileId,
  type Flush,
  type Injection,
  type NameChange,
  type FileOperation,
  type Truncate,
  type FileWrite,
} from './operation.ts';

const mebibyte = 2 ** 20;

/** An estimate of the memory that an operation or a file takes, without its data. */
const overheadBytes = 512;
/** Durable operations are merged into the base whenever the log has grown by this much. */
const mergeEveryBytes = 2 * mebibyte;
/**
 * If more than this is unflushed, all of it becomes durable. The kernel likewise writes back old data without
 * being asked. Otherwise a node that never flushes would make the log grow forever.
 */
export const unflushedBytesMax = 32 * mebibyte;
/** The limit for the base and the operations together. */
export const recordBytesMax = 256 * mebibyte;

type Fresh<T> = Omit<T, 'index' | 'durableAt' | 'portablyDurableAt' | 'isOverwrite'>;

export class OperationLog {
  /** The memory that the log takes, roughly. It includes the base as of the last merge. */
  bytes: number;
  #base: DirectoryState;
  #operations: FileOperation[] = [];
  #position: number;
  #mergeAtBytes: number;
  readonly #durability: Durability;

  /** @param position the index of the first operation */
  constructor(base: DirectoryState, position: number) {
    this.#base = base;
    this.#position = position;
    this.#durability = new Durability(base);
    this.bytes = bytesOfState(base);
    this.#mergeAtBytes = this.bytes + mergeEveryBytes;
  }

  /** The index of the next operation. */
  get position(): number {
    return this.#position;
  }

  get isMergeDue(): boolean {
    return this.bytes >= this.#mergeAtBytes;
  }

  /** Returns a copy, which later operations do not change. */
  copy(): FileRecord {
    return { base: this.#base, operations: this.#operations.map((operation) => ({ ...operation })) };
  }

  /** Returns the state that the node sees. */
  current(): DirectoryState {
    return this.#base.after(this.#operations);
  }

  /** Returns the state after a power cut that loses everything that can be lost. */
  durable(): DirectoryState {
    return this.#base.after(
      this.#operations.flatMap((operation): FileOperation[] =>
        isAtRisk(operation) ? remainsOfLost(operation, Infinity) : [operation],
      ),
    );
  }

  change(change: Fresh<NameChange> | Fresh<AttributeChange> | Fresh<Truncate> | Fresh<FileWrite>): void {
    const common = { index: this.#position, durableAt: Infinity, portablyDurableAt: Infinity };
    const whole =
      change.kind === 'write'
        ? { ...change, ...common, isOverwrite: this.#durability.isOverwrite(change) }
        : { ...change, ...common };
    this.#durability.add(whole);
    this.#push(whole);
  }

  /** @param begunAt the log's position when the flush began */
  flush(flush: Fresh<Flush>, begunAt: number): void {
    const whole = { ...flush, index: this.#position };
    this.#durability.flush(whole, begunAt);
    this.#push(whole);
  }

  injection(injection: Fresh<Injection>): void {
    if (injection.call === 'flush' && injection.effect === 'fail') this.#durability.failFlush(injection);
    this.#push({ ...injection, index: this.#position });
  }

  /**
   * Merges the durable operations at the start of the log into the base, and drops the files that can no
   * longer matter. Returns the files that remain.
   * @param unnamed files that have never had a name, and may still get one
   */
  merge(unnamed: ReadonlySet<FileId>): ReadonlySet<FileId> {
    const firstAtRisk = this.#operations.findIndex(isAtRisk);
    let rest = firstAtRisk === -1 ? [] : this.#operations.slice(firstAtRisk);
    if (bytesOfOperations(rest) > unflushedBytesMax) {
      this.#durability.flush({ file: rootDirectory, call: 'sync', index: this.#position }, this.#position);
      rest = [];
    }
    const base = this.#base.after(this.#operations.slice(0, this.#operations.length - rest.length));
    const kept = new Set([
      rootDirectory,
      ...unnamed,
      ...base.list().map(({ id }) => id),
      ...rest.map(({ file }) => file),
    ]);
    this.#base = base.filter((file) => kept.has(file));
    this.#operations = rest;
    this.#durability.forget(this.#position - rest.length, (file) => kept.has(file));
    this.bytes = bytesOfState(this.#base) + bytesOfOperations(rest);
    this.#mergeAtBytes = this.bytes + mergeEveryBytes;
    return kept;
  }

  #push(operation: FileOperation): void {
    this.#operations.push(operation);
    this.#position += 1;
    this.bytes += bytesOfOperations([operation]);
  }
}

function isAtRisk(operation: FileOperation): operation is Change {
  return isChange(operation) && operation.durableAt === Infinity;
}

function bytesOfOperations(operations: readonly FileOperation[]): number {
  return operations.reduce(
    (sum, operation) =>
      sum + overheadBytes + operation.path.length + (operation.kind === 'write' ? operation.bytes.length : 0),
    0,
  );
}

function bytesOfState({ files }: DirectoryState): number {
  return [...files.values()].reduce(
    (sum, { pages, entries }) => sum + (1 + entries.size) * overheadBytes + pages.size * pageBytes,
    0,
  );
}
