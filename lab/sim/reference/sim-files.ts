/**
 * In-memory files and directories. Each has a visible state, which programs see, and a flushed state, which
 * survives a power cut.
 */
import type { Random } from '@raft-lab/workloads';

/** The size of a disk sector. The write of a single sector is atomic. */
const sectorBytes = 512;
/** Probability that a power cut persists a random subset of the unflushed sectors, instead of a prefix. */
const scatteredChance = 1 / 4;

const noBytes = new Uint8Array(0);
/** Allocating a buffer is slow, so a buffer starts large enough for most files. */
const capacityMin = 4_096;

/** A resizable byte buffer. The capacity beyond its length is zero-filled. */
class Bytes {
  #array = noBytes;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  put(part: Uint8Array, position: number): void {
    const end = position + part.length;
    if (end > this.#array.length) {
      const larger = new Uint8Array(Math.max(end, 2 * this.#array.length, capacityMin));
      larger.set(this.#array);
      this.#array = larger;
    }
    this.#array.set(part, position);
    this.#length = Math.max(this.#length, end);
  }

  resize(length: number): void {
    if (length === this.#length) return;
    if (length < this.#length) this.#array.fill(0, length, this.#length);
    this.put(noBytes, length);
    this.#length = length;
  }

  /** Returns a view of the buffer, not a copy. */
  part(from: number, to = this.#length): Uint8Array {
    return this.#array.subarray(from, Math.min(to, this.#length));
  }
}

/** How much of a file's unflushed data survived a power cut. */
type Remainder = 'all' | 'part' | 'nothing';

export class SimFile {
  #visible = new Bytes();
  #flushedLength = 0;
  /**
   * A copy of the flushed bytes, made before they are overwritten or truncated. While it is null, the flushed
   * bytes are the first `#flushedLength` visible bytes, so an append and its flush copy nothing.
   */
  #overwritten: Uint8Array | null = null;
  /** The byte range that has changed since the last flush. Outside it, the visible bytes are durable. */
  #changed = { from: Infinity, to: 0 };

  get length(): number {
    return this.#visible.length;
  }

  read(): Uint8Array {
    return this.#visible.part(0).slice();
  }

  write(bytes: Uint8Array, position: number): void {
    this.#change(Math.min(position, this.length), position + bytes.length);
    this.#visible.put(bytes, position);
  }

  truncate(length: number): void {
    this.#change(Math.min(length, this.length), Math.max(length, this.length));
    this.#visible.resize(length);
  }

  flush(): void {
    this.#flushedLength = this.#visible.length;
    this.#overwritten = null;
    this.#changed = { from: Infinity, to: 0 };
  }

  /** Returns the durable bytes from offset `from`. */
  flushed(from: number): Uint8Array {
    return this.#overwritten?.subarray(from) ?? this.#visible.part(from, this.#flushedLength);
  }

  losePower(random: Random): Remainder {
    const { from, to } = this.#changed;
    if (from >= to) return 'all';
    const visible = this.#visible;
    const durable = new Bytes();
    durable.put(this.flushed(0), 0);
    /** Makes a range of bytes durable, and returns its length. */
    const persist = (start: number, end: number): number => {
      if (start < end) durable.put(visible.part(start, end), start);
      return Math.max(0, end - start);
    };
    const grows = visible.length >= durable.length;
    let kept = 0;
    if (grows && random.chance(scatteredChance)) {
      for (let sector = from - (from % sectorBytes); sector < to; sector += sectorBytes) {
        if (random.chance(1 / 2)) kept += persist(Math.max(from, sector), Math.min(to, sector + sectorBytes));
      }
      durable.resize(visible.length);
    } else {
      kept = persist(from, random.pick([from, random.int(from, to), to]));
      if (!grows && random.chance(1 / 2)) durable.resize(visible.length);
    }
    this.#visible = durable;
    this.flush();
    if (kept === 0) return 'nothing';
    return kept === to - from ? 'all' : 'part';
  }

  /** Notes that a range of bytes is about to change. */
  #change(from: number, to: number): void {
    if (from < this.#flushedLength) this.#overwritten ??= this.flushed(0).slice();
    this.#changed = { from: Math.min(this.#changed.from, from), to: Math.max(this.#changed.to, to) };
  }
}

type Names = Map<string, SimFile | SimDirectory>;

export class SimDirectory {
  #visible: Names = new Map();
  readonly #flushed: Names = new Map();
  /**
   * The changes to this directory since its last flush. They become durable in order, so a power cut keeps a
   * prefix of them.
   */
  #changes: ((names: Names) => void)[] = [];

  get names(): ReadonlyMap<string, SimFile | SimDirectory> {
    return this.#visible;
  }

  /** The directory entries that would survive a power cut. */
  get flushedNames(): ReadonlyMap<string, SimFile | SimDirectory> {
    return this.#flushed;
  }

  /** Total size of the files in this directory and its subdirectories. */
  get bytes(): number {
    return this.#visible
      .values()
      .reduce((sum, entry) => sum + (entry instanceof SimFile ? entry.length : entry.bytes), 0);
  }

  /** Returns the files in this directory and its subdirectories, with their paths. */
  files(prefix = ''): (readonly [path: string, file: SimFile])[] {
    return [...this.#visible].flatMap(([name, entry]) =>
      entry instanceof SimFile ? [[`${prefix}${name}`, entry] as const] : entry.files(`${prefix}${name}/`),
    );
  }

  /** @param path relative to this directory */
  directory(path: string): SimDirectory {
    return path.split('/').reduce<SimDirectory>((directory, name) => {
      const entry = name === '' ? directory : directory.#visible.get(name);
      if (!(entry instanceof SimDirectory)) throw missing(path);
      return entry;
    }, this);
  }

  file(path: string): SimFile {
    const { directory, name } = this.#resolve(path);
    const entry = directory.#visible.get(name);
    if (!(entry instanceof SimFile)) throw missing(path);
    return entry;
  }

  makeDirectory(path: string): void {
    const { directory, name } = this.#resolve(path);
    if (directory.#visible.has(name)) return;
    const made = new SimDirectory();
    directory.#change((names) => names.set(name, made));
  }

  /** Creates an empty file, or truncates the existing one. */
  newFile(path: string): SimFile {
    const { directory, name } = this.#resolve(path);
    const existing = directory.#visible.get(name);
    if (existing instanceof SimFile) {
      existing.truncate(0);
      return existing;
    }
    const file = new SimFile();
    directory.#change((names) => names.set(name, file));
    return file;
  }

  /** Renames a file. Both paths must be in the same directory. */
  rename(from: string, to: string): void {
    const file = this.file(from);
    const { directory, name } = this.#resolve(from);
    const { name: newName } = this.#resolve(to);
    directory.#change((names) => {
      names.delete(name);
      names.set(newName, file);
    });
  }

  remove(path: string): void {
    const { directory, name } = this.#resolve(path);
    directory.#change((names) => names.delete(name));
  }

  flush(): void {
    for (const change of this.#changes) change(this.#flushed);
    this.#changes = [];
  }

  /**
   * Simulates a power cut, which keeps a random prefix of the unflushed changes.
   * @param onFile called for each remaining file, with how much of its unflushed data survived
   */
  losePower(random: Random, onFile: (name: string, left: Remainder) => void): void {
    this.#changes.length = random.int(0, this.#changes.length);
    this.flush();
    this.#visible = new Map(this.#flushed);
    for (const [name, entry] of this.#visible) {
      if (entry instanceof SimFile) onFile(name, entry.losePower(random));
      else entry.losePower(random, onFile);
    }
  }

  #resolve(path: string): { readonly directory: SimDirectory; readonly name: string } {
    const end = path.lastIndexOf('/');
    return { directory: this.directory(path.slice(0, Math.max(0, end))), name: path.slice(end + 1) };
  }

  #change(change: (names: Names) => void): void {
    change(this.#visible);
    this.#changes.push(change);
  }
}

function missing(path: string): Error {
  return Object.assign(new Error(`There is no ${path} on the simulated disk.`), { code: 'ENOENT' });
}
