import { memoryMebibytesMax } from '../../../sim/cluster/limits.ts';
import { wasm, type WasmMemory } from './web-assembly.ts';

const pageBytes = 2 ** 16;
const pagesMax = (memoryMebibytesMax * 2 ** 20) / pageBytes;
/** Most nodes never need more than these 16 MiB besides their data. */
const heapPages = 256;

/** Clearing a memory is cheaper than getting a new one, which also makes V8 collect its garbage. */
const released: WasmMemory[] = [];
const releasedMax = 8;

const zeros = Buffer.alloc(pageBytes);

/** A short life uses few pages. Reading the others is much faster than writing them, as long as they are unmapped. */
function clear(bytes: Buffer): void {
  for (let at = 0; at < bytes.length; at += pageBytes)
    if (zeros.compare(bytes, at, at + pageBytes) !== 0) bytes.fill(0, at, at + pageBytes);
}

/** The memory of one WebAssembly instance. */
export class ModuleMemory {
  readonly memory: WasmMemory;
  readonly #initialBytes: number;
  #bytes: Buffer = Buffer.of();

  constructor(dataPages: number) {
    const initial = Math.min(dataPages + heapPages, pagesMax);
    this.#initialBytes = initial * pageBytes;
    const used = released.pop();
    const fits = used?.buffer.byteLength === this.#initialBytes;
    this.memory = fits ? used : new wasm.Memory({ initial, maximum: pagesMax });
    if (fits) clear(this.bytes);
  }

  /** Lets a later instance use the memory. This instance must never run again. */
  release(): void {
    if (this.bytes.length === this.#initialBytes && released.length < releasedMax) released.push(this.memory);
  }

  get bytes(): Buffer {
    // When the memory grows, the views of its old buffer become empty.
    if (this.#bytes.length === 0) this.#bytes = Buffer.from(this.memory.buffer);
    return this.#bytes;
  }

  /** Returns a view, which is valid until the instance runs again. */
  slice(at: number, length: number): Buffer {
    return this.bytes.subarray(at, at + length);
  }

  text(at: number, length: number): string {
    return this.bytes.toString('utf8', at, at + length);
  }

  /** Returns the first buffer of a WASI `iovec` list. Go never passes more than one. */
  vector(at: number): Buffer {
    return this.slice(this.bytes.readUInt32LE(at), this.bytes.readUInt32LE(at + 4));
  }

  /** Stores a result, and returns WASI's code for success. */
  result(at: number, value: number): 0 {
    this.bytes.writeUInt32LE(value, at);
    return 0;
  }
}
