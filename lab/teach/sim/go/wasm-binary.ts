/** Reads and writes the binary format of WebAssembly, as far as Go's linker uses it. */

export const op = {
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  end: 0x0b,
  branch: 0x0c,
  branchTable: 0x0e,
  call: 0x10,
  getLocal: 0x20,
  setLocal: 0x21,
  getGlobal: 0x23,
  setGlobal: 0x24,
  constant: 0x41,
  float32: 0x43,
  float64: 0x44,
  isZero: 0x45,
  isAtMost: 0x4c,
  add: 0x6a,
  subtract: 0x6b,
  shiftRight: 0x76,
  extended: 0xfc,
} as const;

/** The numbers that follow `op.extended`. */
export const extendedOp = { copy: 10, fill: 11 } as const;

/** Moves the reader past the operands of the opcode that it has just read. */
export function skipOperands(reader: WasmReader, opcode: number): void {
  if (opcode === op.branchTable) reader.skipNumbers(reader.number() + 1);
  else if (opcode === op.float32 || opcode === op.float64) reader.bytes(opcode === op.float32 ? 4 : 8);
  else reader.skipNumbers(opcode === op.extended ? operandsOfExtended(reader.number()) : operandsOf(opcode));
}

/** Returns how many numbers follow an opcode of WebAssembly 1.0. */
function operandsOf(opcode: number): number {
  if (opcode === 0x11 || (opcode >= 0x28 && opcode <= 0x3e)) return 2; // call_indirect, loads and stores
  if (opcode >= 0x45 && opcode <= 0xc4) return 0; // arithmetic
  if ((opcode >= 0x20 && opcode <= 0x24) || (opcode >= 0x3f && opcode <= 0x42)) return 1; // variables, constants
  if ([0x02, 0x03, 0x04, 0x0c, 0x0d, 0x10].includes(opcode)) return 1; // blocks, branches and call
  if ([0x00, 0x01, 0x05, 0x0b, 0x0f, 0x1a, 0x1b].includes(opcode)) return 0;
  throw new Error(`it has the unknown opcode ${opcode}`);
}

function operandsOfExtended(opcode: number): number {
  if (opcode <= 7) return 0; // saturating conversions
  if (opcode === extendedOp.copy) return 2;
  if (opcode === extendedOp.fill) return 1;
  throw new Error(`it has the unknown extended opcode ${opcode}`);
}

/** Encodes a natural number in LEB128, in a form that is valid both as signed and as unsigned. */
export function encode(number: number): Uint8Array {
  const bytes: number[] = [];
  let rest = number;
  for (; rest >= 0x40; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80);
  return Uint8Array.of(...bytes, rest);
}

export class WasmReader {
  offset = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isDone(): boolean {
    return this.offset >= this.#bytes.length;
  }

  byte(): number {
    const byte = this.#bytes[this.offset++];
    if (byte === undefined) throw new Error('it is truncated');
    return byte;
  }

  bytes(length: number): Uint8Array {
    this.offset += length;
    return this.#bytes.subarray(this.offset - length, this.offset);
  }

  rest(): Uint8Array {
    return this.#bytes.subarray(this.offset);
  }

  /** Reads an unsigned number in LEB128. */
  number(): number {
    let number = 0;
    for (let [weight, byte] = [1, 0x80]; byte >= 0x80; weight *= 0x80) {
      byte = this.byte();
      number += (byte & 0x7f) * weight;
    }
    return number;
  }

  /** Skips these bytes if they come next, and returns whether they did. */
  takes(...expected: number[]): boolean {
    const isNext = expected.every((byte, index) => this.#bytes[this.offset + index] === byte);
    if (isNext) this.offset += expected.length;
    return isNext;
  }

  /** Overwrites the number that was just read from `start` with a smaller one, padded to the same length. */
  replaceNumber(start: number, number: number): void {
    for (let [at, rest] = [start, number]; at < this.offset; at += 1, rest >>>= 7)
      this.#bytes[at] = (rest & 0x7f) | (at < this.offset - 1 ? 0x80 : 0);
  }

  skipNumbers(count: number): void {
    for (let left = count; left > 0;) if (this.byte() < 0x80) left -= 1;
  }
}
