/** The maximum line length that `docs/reference/rpc.md` allows. */
export const lineBytesMax = 2 ** 24;
export const newline = '\n'.charCodeAt(0);
/** The first byte of every line of the RPC protocol, because each line is a JSON object. */
export const brace = '{'.charCodeAt(0);

/** Splits a byte stream into lines, regardless of chunk boundaries. */
export class LineSplitter {
  #partial: Buffer[] = [];
  #partialBytes = 0;

  /** Returns the lines that `bytes` completes, each including its newline. */
  push(bytes: Buffer): Buffer[] {
    const lines: Buffer[] = [];
    let from = 0;
    for (let end = bytes.indexOf(newline); end >= 0; end = bytes.indexOf(newline, from)) {
      const last = bytes.subarray(from, end + 1);
      from = end + 1;
      lines.push(this.#partialBytes === 0 ? last : Buffer.concat([this.takePartial(), last]));
    }
    if (from < bytes.length) {
      this.#partial.push(bytes.subarray(from));
      this.#partialBytes += bytes.length - from;
    }
    return lines;
  }

  get partialBytes(): number {
    return this.#partialBytes;
  }

  /** Returns and clears the bytes of the incomplete line. */
  takePartial(): Buffer {
    const partial = Buffer.concat(this.#partial);
    this.#partial = [];
    this.#partialBytes = 0;
    return partial;
  }
}
