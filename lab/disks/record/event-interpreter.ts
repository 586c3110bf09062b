/**
 * Turns the recorder's events, which have inode numbers and paths, into operations on files. The events come
 * from a process of the node's user, so they are validated: no name can lead out of the data directory.
 */
import { constants } from 'node:fs';
import type { DirectoryState } from './directory-state.ts';
import type { RecorderEvent } from './event-parser.ts';
import { OperationLog } from './operation-log.ts';
import {
  rootDirectory,
  type Attributes,
  type FileId,
  type FileType,
  type Flush,
  type Injection,
  type Name,
  type Range,
} from './operation.ts';

/** The files of the real directory, by inode number. */
export type Inodes = Map<string, FileId>;

/** Stands for all deleted files that the node still has open. Their contents no longer matter. */
const deletedFile: FileId = -1;
const flushCalls: readonly Flush['call'][] = ['fsync', 'fdatasync', 'msync', 'sync', 'O_SYNC', 'O_DSYNC'];

export class EventInterpreter {
  readonly log: OperationLog;
  inodes: Inodes;
  /** The path of each file that the running node has mapped for writing. */
  readonly mapped = new Map<FileId, string>();
  /**
   * The paths of the calls that have begun since a call last ended. If the node is down, it was killed during
   * these calls. There can be several, because the threads of a killed process exit one after another.
   */
  readonly interrupted = new Set<string>();
  /** The entries of each directory, as the node sees them. */
  readonly #entries = new Map<FileId, Map<string, FileId>>();
  readonly #unnamed = new Set<FileId>();
  /** For each thread that is flushing, the log's position when its flush began. */
  readonly #flushes = new Map<number, number>();
  #lastFile = rootDirectory;

  constructor(base: DirectoryState, inodes: Inodes, position: number) {
    this.log = new OperationLog(base, position);
    this.inodes = inodes;
    for (const [id, { type, entries }] of base.files) {
      if (type === 'directory') this.#entries.set(id, new Map(entries));
      this.#lastFile = Math.max(this.#lastFile, id);
    }
  }

  /** Throws if the event does not fit the earlier ones. The error's message says what the node did. */
  apply(event: RecorderEvent): void {
    const { kind, first, path, data } = event;
    const modifiedUs = event.after?.modifiedUs;
    if (kind === 'begin') this.interrupted.add(path).add(data.toString());
    else if (kind === 'end') this.interrupted.clear();
    else if (kind === 'begin-flush') this.#flushes.set(first, this.log.position);
    else if (kind === 'flush') this.#flush(event);
    else if (kind === 'create') this.#create(event);
    else if (kind === 'map') this.mapped.set(this.#fileOf(event), path);
    else if (kind === 'truncate')
      this.log.change({ kind, ...this.#subjectOf(event), length: first, modifiedUs });
    else if (kind === 'attributes')
      this.log.change({ kind, ...this.#subjectOf(event), attributes: attributesOf(event) });
    else if (kind === 'write' || kind === 'store')
      this.log.change({
        kind: 'write',
        ...this.#subjectOf(event),
        offset: first,
        bytes: data,
        isCall: kind === 'write',
        modifiedUs,
      });
    else if (kind === 'rename' || kind === 'link') this.#addName(kind, event);
    else if (kind === 'remove') this.#remove(event);
    else
      throw new Error(
        kind === 'unsupported' ? `the node ${data.toString()}` : 'the recorder sent an unknown event',
      );
  }

  injection(event: RecorderEvent, { call, effect }: Pick<Injection, 'call' | 'effect'>): void {
    this.log.injection({ kind: 'injection', ...this.#subjectOf(event), call, effect, range: rangeOf(event) });
  }

  /** Forgets what ended with the node's processes. */
  endIncarnation(): void {
    for (const collection of [this.interrupted, this.mapped, this.#unnamed, this.#flushes])
      collection.clear();
  }

  /** Merges the durable operations into the base, and forgets the files that are gone. */
  merge(): void {
    const kept = this.log.merge(this.#unnamed);
    for (const [inode, file] of this.inodes) if (!kept.has(file)) this.inodes.delete(inode);
    for (const map of [this.#entries, this.mapped])
      for (const file of map.keys()) if (!kept.has(file)) map.delete(file);
  }

  #flush(event: RecorderEvent): void {
    const call = flushCalls.find((name) => name === event.data.toString().split(' ')[0]);
    if (call === undefined) throw new Error('the recorder sent an unknown kind of flush');
    const subject = call === 'sync' ? { file: rootDirectory, path: '.' } : this.#subjectOf(event);
    this.log.flush(
      { kind: 'flush', ...subject, call, range: rangeOf(event) },
      this.#flushes.get(event.first) ?? this.log.position,
    );
    // One `msync` is reported as a flush of each mapping in its range.
    if (call !== 'msync') this.#flushes.delete(event.first);
  }

  #create(event: RecorderEvent): void {
    const { inode, first: hasName, path, data, after } = event;
    const file = (this.#lastFile += 1);
    const type = typeOf(after?.mode ?? 0);
    const created = { type, ...attributesOf(event), ...(type === 'symlink' && { target: data.toString() }) };
    const to = hasName === 1 ? this.#nameOf(path) : undefined;
    this.inodes.set(inode, file);
    if (type === 'directory') this.#entries.set(file, new Map());
    if (to === undefined) this.#unnamed.add(file);
    else this.#set(to, file);
    this.log.change({ kind: 'create', file, path, created, ...(to && { to }) });
  }

  #addName(kind: 'rename' | 'link', event: RecorderEvent): void {
    const { file, path } = this.#subjectOf(event);
    const newPath = event.data.toString();
    const to = this.#nameOf(newPath);
    const replaced = this.#entries.get(to.directory)?.get(to.name);
    // Renaming a file to another of its own names does nothing.
    if (replaced === file) return;
    const from = kind === 'rename' ? this.#nameOf(path) : undefined;
    const exchanged = event.first === 1 ? replaced : undefined;
    if (from !== undefined) this.#set(from, exchanged);
    this.#set(to, file);
    this.#unnamed.delete(file);
    if (this.mapped.has(file)) this.mapped.set(file, newPath);
    this.log.change({
      kind,
      file,
      path,
      newPath,
      to,
      ...(from && { from }),
      ...(exchanged !== undefined && { exchanged }),
    });
  }

  #remove(event: RecorderEvent): void {
    const from = this.#nameOf(event.path);
    this.log.change({ kind: 'remove', ...this.#subjectOf(event), from });
    this.#set(from, undefined);
  }

  #set({ directory, name }: Name, file: FileId | undefined): void {
    if (file === undefined) this.#entries.get(directory)?.delete(name);
    else this.#entries.get(directory)?.set(name, file);
  }

  #nameOf(path: string): Name {
    const parts = path.split('/');
    const name = parts.pop() ?? '';
    let directory: FileId | undefined = rootDirectory;
    for (const part of parts)
      directory = directory === undefined ? undefined : this.#entries.get(directory)?.get(part);
    if (
      directory === undefined ||
      !this.#entries.has(directory) ||
      /^\.{0,2}$/.test(name) ||
      name.includes('\0')
    )
      throw new Error(
        `the node changed the name ${JSON.stringify(path)}, which is not in a recorded directory`,
      );
    return { directory, name };
  }

  #subjectOf(event: RecorderEvent): { readonly file: FileId; readonly path: string } {
    const file = this.#fileOf(event);
    return { file, path: event.path === '' ? (this.mapped.get(file) ?? '(deleted)') : event.path };
  }

  /** An event without a path is about a mapped file. */
  #fileOf({ inode, path }: RecorderEvent): FileId {
    const file =
      this.inodes.get(inode) ?? (path === '' || path.endsWith(' (deleted)') ? deletedFile : undefined);
    if (file !== undefined) return file;
    throw new Error(`the node used ${JSON.stringify(path)}, which the recorder did not see being created`);
  }
}

function attributesOf({ after }: RecorderEvent): Attributes {
  if (after === undefined) throw new Error('the recorder sent an event without attributes');
  return { ...after, mode: after.mode & 0o7777 };
}

/** The data of a flush is the name of its call, and may continue with a range. */
function rangeOf({ data }: RecorderEvent): Range | undefined {
  const [, from, to] = data.toString().split(' ').map(Number);
  return from === undefined || to === undefined ? undefined : { from, to };
}

function typeOf(mode: number): FileType {
  const type = mode & constants.S_IFMT;
  return type === constants.S_IFDIR ? 'directory' : type === constants.S_IFLNK ? 'symlink' : 'file';
}
