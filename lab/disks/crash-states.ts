/**
 * The crash model (docs/reference/crash-points.md): the directories that a power cut can leave after each operation of
 * a record. `crash-states.system.test.ts` compares the model with a real ext4.
 */
import type { DirectoryState } from './record/directory-state.ts';
import {
  carries,
  isChange,
  pageBytes,
  remainsOfLost,
  type Change,
  type FileWrite,
} from './record/operation.ts';
import type { FileRecord } from './recording.ts';

export interface CrashState {
  /** The power fails when all operations with a lower index have returned. */
  readonly point: number;
  readonly directory: DirectoryState;
  /** True if POSIX allows this state, but ext4 in its ordered mode does not leave it. */
  readonly isPosixOnly: boolean;
  /** The changes that did not reach the disk, in the order of the record. */
  readonly lost: readonly Change[];
  readonly torn?: TornWrite;
}

/** A write that reached the disk in part. */
interface TornWrite {
  readonly write: FileWrite;
  /** How many of its first bytes survive. */
  readonly keptBytes: number;
  /** True if the file still grows to its full length, and holds zeros instead of the other bytes. */
  readonly hasZeros: boolean;
}

type Loss = Pick<CrashState, 'isPosixOnly' | 'lost' | 'torn'>;

/**
 * At each point, the model loses all unflushed names, or only some of the latest this many. The limit keeps
 * the enumeration short for a node that never flushes.
 */
const namesLostMax = 8;

export class CrashModel {
  readonly #changes: readonly Change[];
  /** Element n is the directory after the first n changes. */
  readonly #prefixes: DirectoryState[];

  constructor({ base, operations }: FileRecord) {
    this.#changes = operations.filter(isChange);
    let directory = base;
    this.#prefixes = [base, ...this.#changes.map((change) => (directory = directory.after([change])))];
  }

  /** Returns the states that a power cut at `point` can leave. Some of them may be equal. */
  statesAt(point: number): CrashState[] {
    const done = this.#changes.filter(({ index }) => index < point);
    const last = done.at(-1);
    const isWriting = last?.kind === 'write' && last.index === point - 1 && last.isCall;
    return [
      ...ext4Losses(done, point),
      ...(isWriting ? tears(last, this.#prefixes[done.length - 1]) : []),
      ...posixLosses(done, point),
    ].map((loss) => this.#stateAfter(done, point, loss));
  }

  #stateAfter(done: readonly Change[], point: number, { isPosixOnly, torn, ...loss }: Loss): CrashState {
    const losing = new Set(loss.lost);
    const truncations = done.filter((change) => change.kind === 'truncate' && !losing.has(change));
    const lost = done.filter(
      (change) => losing.has(change) && !truncations.some((it) => carries(it, change)),
    );
    const first = lost[0] ?? torn?.write;
    const intact = first === undefined ? done.length : done.indexOf(first);
    const rest = done
      .slice(intact)
      .flatMap((change): Change[] =>
        lost.includes(change)
          ? remainsOfLost(change, point)
          : [change === torn?.write ? remainsOf(torn) : change],
      );
    const directory = this.#prefixes[intact]?.after(rest);
    if (directory === undefined) throw new RangeError(`the record has no ${intact} changes`);
    return { point, directory, isPosixOnly, lost, ...(torn && { torn }) };
  }
}

function* ext4Losses(done: readonly Change[], point: number): Generator<Loss> {
  const unflushed = done.filter(({ durableAt }) => durableAt >= point);
  const writes = unflushed.filter((change) => change.kind === 'write');
  const journal = unflushed.filter(({ kind }) => kind !== 'write');
  // Names and lengths go through the journal in order, so only the latest ones can be lost.
  for (let kept = 0; kept <= journal.length; kept = Math.max(kept + 1, journal.length - namesLostMax)) {
    const lost = journal.slice(kept);
    yield { isPosixOnly: false, lost: [...lost, ...writes] };
    yield { isPosixOnly: false, lost: [...lost, ...writesLostWith(lost, writes)] };
  }
  // The kernel writes each file back independently of the others.
  const byFile = [...Map.groupBy(writes, ({ file }) => file).values()];
  if (byFile.length > 1) for (const lost of byFile.slice(-namesLostMax)) yield { isPosixOnly: false, lost };
}

/**
 * Returns the writes that cannot survive if the end of the journal is lost. A write that extends a file needs
 * the journal itself. Once a write is lost, the model loses all later writes to its file too.
 */
function writesLostWith(journal: readonly Change[], writes: readonly FileWrite[]): FileWrite[] {
  const files = new Set<FileWrite['file']>();
  return writes.filter(({ index, file, isOverwrite }) => {
    const dependsOn = (change: Change): boolean =>
      change.index < index && (!isOverwrite || (change.kind === 'truncate' && change.file === file));
    if (journal.some(dependsOn)) files.add(file);
    return files.has(file);
  });
}

function* tears(write: FileWrite, before: DirectoryState | undefined): Generator<Loss> {
  const { file, offset, bytes, isOverwrite } = write;
  const tear = (isPosixOnly: boolean, keptBytes: number, hasZeros = false): Loss => ({
    isPosixOnly,
    lost: [],
    torn: { write, keptBytes, hasZeros },
  });
  // The kernel writes back whole pages.
  const toPageEnd = pageBytes - (offset % pageBytes);
  if (toPageEnd < bytes.length) yield tear(false, toPageEnd);
  else if (!isOverwrite && bytes.length > 1) yield tear(true, Math.floor(bytes.length / 2));
  // Some file systems store a file's new length before its data, such as ext4 with data=writeback.
  const toFileEnd = Math.max(0, (before?.files.get(file)?.length ?? 0) - offset);
  if (toFileEnd < bytes.length) yield tear(true, toFileEnd, true);
}

function remainsOf({ write, keptBytes, hasZeros }: TornWrite): FileWrite {
  const kept = write.bytes.subarray(0, keptBytes);
  return { ...write, bytes: hasZeros ? Buffer.concat([kept], write.bytes.length) : kept };
}

/** POSIX promises a name only once its own directory is flushed, and promises no order among names. */
function* posixLosses(done: readonly Change[], point: number): Generator<Loss> {
  const writes = done.filter(({ kind, durableAt }) => kind === 'write' && durableAt >= point);
  const names = done.filter(
    ({ kind, portablyDurableAt }) => kind !== 'write' && kind !== 'truncate' && portablyDurableAt >= point,
  );
  if (names.length > 0) yield { isPosixOnly: true, lost: [...names, ...writes] };
  for (const rename of names.filter(({ kind }) => kind === 'rename').slice(-namesLostMax))
    yield { isPosixOnly: true, lost: [rename, ...writes] };
}
