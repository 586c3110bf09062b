/** The contents of a data directory, in memory. */
import { createHash } from 'node:crypto';
import {
  isChange,
  pageBytes,
  pagesOf,
  rootDirectory,
  type Attributes,
  type Change,
  type FileId,
  type FileType,
  type NameChange,
  type FileOperation,
  type Truncate,
  type FileWrite,
} from './operation.ts';

export interface FileState extends Attributes {
  readonly type: FileType;
  /** The content of a symlink. */
  readonly target?: string;
  readonly length: number;
  /** A file's pages by number. A missing page holds zeros, so a preallocated log takes little memory. */
  readonly pages: ReadonlyMap<number, Buffer>;
  /** A directory's entries. */
  readonly entries: ReadonlyMap<string, FileId>;
}

export interface DirectoryEntry {
  readonly path: string;
  readonly id: FileId;
  readonly file: FileState;
}

interface OwnFile extends FileState {
  length: number;
  modifiedUs?: number | undefined;
  readonly pages: Map<number, Buffer>;
  readonly entries: Map<string, FileId>;
}

export const zeroPage = Buffer.alloc(pageBytes);

/** An immutable directory tree. States share the files and pages that they have in common. */
export class DirectoryState {
  static readonly empty = new DirectoryState(
    new Map([[rootDirectory, newFile({ type: 'directory', mode: 0o700 })]]),
  );

  /** Every file, including those that have no name. */
  readonly files: ReadonlyMap<FileId, FileState>;

  private constructor(files: ReadonlyMap<FileId, FileState>) {
    this.files = files;
  }

  /**
   * Returns the state after some operations, which must be in the order of the record. The caller chooses
   * which changes survive, and may pass a copy of a write with fewer or other bytes. Changes to a file whose
   * creation is left out have no effect.
   */
  after(operations: Iterable<FileOperation>): DirectoryState {
    const draft = new Draft(this.files);
    for (const operation of operations) if (isChange(operation)) draft.apply(operation);
    return new DirectoryState(draft.files);
  }

  /** Returns this state with only the files that `keeps` accepts. */
  filter(keeps: (file: FileId) => boolean): DirectoryState {
    return new DirectoryState(new Map([...this.files].filter(([id]) => keeps(id))));
  }

  /** Lists everything below the data directory, sorted by name, with each directory before its entries. */
  list(): DirectoryEntry[] {
    const listed: DirectoryEntry[] = [];
    // Leaving out a rename can give a directory two names, or make it its own ancestor.
    const visited = new Set<FileId>();
    const visit = (directory: FileId, prefix: string): void => {
      visited.add(directory);
      const entries = [...(this.files.get(directory)?.entries ?? [])];
      for (const [name, id] of entries.sort(([a], [b]) => (a < b ? -1 : 1))) {
        const file = this.files.get(id);
        if (file === undefined || visited.has(id)) continue;
        listed.push({ path: prefix + name, id, file });
        if (file.type === 'directory') visit(id, `${prefix}${name}/`);
      }
    };
    visit(rootDirectory, '');
    return listed;
  }

  /** Returns the content of a regular file, or undefined if there is none at `path`. */
  read(path: string): Buffer | undefined {
    const file = this.list().find((entry) => entry.path === path)?.file;
    if (file?.type !== 'file') return undefined;
    const content = Buffer.alloc(file.length);
    for (const [page, bytes] of file.pages) bytes.copy(content, page * pageBytes);
    return content;
  }

  /** Returns a hash that is equal for states with the same paths, contents, modes and owners. */
  hash(): string {
    const hash = createHash('sha1');
    for (const { path, file } of this.list()) {
      hash.update(JSON.stringify([path, file.type, file.length, file.target, file.mode, file.owner]));
      for (const [page, bytes] of [...file.pages].sort(([a], [b]) => a - b))
        if (!bytes.equals(zeroPage)) hash.update(`${page}:`).update(bytes);
    }
    return hash.digest('hex');
  }
}

/** A state under construction. It copies a file or a page before it first changes it. */
class Draft {
  readonly files: Map<FileId, FileState>;
  readonly #ownFiles = new Map<FileId, OwnFile>();
  readonly #ownPages = new Set<Buffer>();

  constructor(files: ReadonlyMap<FileId, FileState>) {
    this.files = new Map(files);
  }

  apply(change: Change): void {
    if (change.kind === 'write') this.#write(change);
    else if (change.kind === 'truncate') this.#truncate(change);
    else if (change.kind === 'attributes') Object.assign(this.#file(change.file) ?? {}, change.attributes);
    else this.#changeName(change);
  }

  #changeName({ file, from, to, exchanged, created }: NameChange): void {
    if (created !== undefined) this.files.set(file, newFile(created));
    if (from !== undefined) {
      const entries = this.#file(from.directory)?.entries;
      if (exchanged === undefined) entries?.delete(from.name);
      else entries?.set(from.name, exchanged);
    }
    const directory = to && this.#file(to.directory);
    if (to === undefined || directory === undefined) return;
    directory.entries.set(to.name, file);
    directory.modifiedUs = created?.modifiedUs ?? directory.modifiedUs;
  }

  #write(write: FileWrite): void {
    const file = this.#file(write.file);
    if (file === undefined || write.bytes.length === 0) return;
    for (const page of pagesOf(write)) {
      const start = write.offset - page * pageBytes;
      write.bytes.copy(this.#page(file, page), Math.max(0, start), Math.max(0, -start));
    }
    file.length = Math.max(file.length, write.offset + write.bytes.length);
    file.modifiedUs = write.modifiedUs ?? file.modifiedUs;
  }

  #truncate({ file: id, length, modifiedUs }: Truncate): void {
    const file = this.#file(id);
    if (file === undefined) return;
    if (length < file.length)
      for (const page of file.pages.keys()) {
        if (page * pageBytes >= length) file.pages.delete(page);
        else if ((page + 1) * pageBytes > length) this.#page(file, page).fill(0, length % pageBytes);
      }
    file.length = length;
    file.modifiedUs = modifiedUs ?? file.modifiedUs;
  }

  #file(id: FileId): OwnFile | undefined {
    const shared = this.files.get(id);
    if (shared === undefined || this.#ownFiles.has(id)) return this.#ownFiles.get(id);
    const own = { ...shared, pages: new Map(shared.pages), entries: new Map(shared.entries) };
    this.files.set(id, own);
    this.#ownFiles.set(id, own);
    return own;
  }

  #page(file: OwnFile, page: number): Buffer {
    const shared = file.pages.get(page);
    if (shared !== undefined && this.#ownPages.has(shared)) return shared;
    const own = Buffer.alloc(pageBytes);
    shared?.copy(own);
    file.pages.set(page, own);
    this.#ownPages.add(own);
    return own;
  }
}

function newFile(created: NonNullable<NameChange['created']>): FileState {
  return { ...created, length: 0, pages: new Map(), entries: new Map() };
}
