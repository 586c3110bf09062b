/** Builds records of file operations in memory, for files in the data directory itself. */
import { DirectoryState } from '../record/directory-state.ts';
import { Durability } from '../record/durability.ts';
import {
  rootDirectory,
  type Change,
  type FileId,
  type Flush,
  type Injection,
  type FileOperation,
} from '../record/operation.ts';
import type { FileRecord } from '../recording.ts';

export class RecordBuilder implements FileRecord {
  readonly base = DirectoryState.empty;
  readonly operations: FileOperation[] = [];
  readonly #durability = new Durability(this.base);
  readonly #files = new Map<string, FileId>([['.', rootDirectory]]);

  /** The point after the last operation. */
  get end(): number {
    return this.operations.length;
  }

  /** Creates a file with this content, and flushes it and its name. */
  store(path: string, content: string): this {
    return this.create(path).write(path, content).flush(path).flush('.');
  }

  create(path: string): this {
    this.#files.set(path, this.end + 1);
    const created = { type: 'file', mode: 0o600 } as const;
    return this.#add({ ...this.#about(path), kind: 'create', to: nameOf(path), created });
  }

  write(path: string, content: string, offset = 0): this {
    const write = { ...this.#about(path), offset, bytes: Buffer.from(content) };
    return this.#add({
      ...write,
      kind: 'write',
      isOverwrite: this.#durability.isOverwrite(write),
      isCall: true,
    });
  }

  truncate(path: string, length: number): this {
    return this.#add({ ...this.#about(path), kind: 'truncate', length });
  }

  chmod(path: string, mode: number): this {
    return this.#add({ ...this.#about(path), kind: 'attributes', attributes: { mode } });
  }

  rename(path: string, newPath: string): this {
    const about = this.#about(path);
    this.#files.set(newPath, about.file);
    return this.#add({ ...about, kind: 'rename', from: nameOf(path), to: nameOf(newPath), newPath });
  }

  remove(path: string): this {
    return this.#add({ ...this.#about(path), kind: 'remove', from: nameOf(path) });
  }

  flush(path: string, call: Flush['call'] = 'fsync', range?: Flush['range']): this {
    const flush = { ...this.#about(path), kind: 'flush', call, range } as const;
    this.operations.push(flush);
    this.#durability.flush(flush, flush.index);
    return this;
  }

  inject(path: string, call: Injection['call'], effect: Injection['effect']): this {
    const about = this.#about(path);
    this.operations.push({ ...about, kind: 'injection', call, effect });
    if (call === 'flush' && effect === 'fail') this.#durability.failFlush(about);
    return this;
  }

  #about(path: string) {
    const file = this.#files.get(path);
    if (file === undefined) throw new Error(`${path} was not created`);
    return { index: this.end, file, path, durableAt: Infinity, portablyDurableAt: Infinity };
  }

  #add(change: Change): this {
    this.operations.push(change);
    this.#durability.add(change);
    return this;
  }
}

const nameOf = (name: string) => ({ directory: rootDirectory, name });
