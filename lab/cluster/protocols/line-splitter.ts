/** The most that `docs/rpc.md` allows in a line. */
export const lineBytesMax = 2 ** 24;
export const newline = '\n'.charCodeAt(0);
/** With which every line begins. */
export const brace = '{'.charCodeAt(0);

/** Takes a stream of bytes apart into lines. Its pieces may begin and end anywhere. */
export class LineSplitter {
  #begun: Buffer[] = [];
  #begunBytes = 0;

  /** The lines that end in `bytes`, each with its end. */
  push(bytes: Buffer): Buffer[] {
    const lines: Buffer[] = [];
    let from = 0;
    for (let end = bytes.indexOf(newline); end >= 0; end = bytes.indexOf(newline, from)) {
      const last = bytes.subarray(from, end + 1);
      from = end + 1;
      lines.push(this.#begunBytes === 0 ? last : Buffer.concat([this.takeBegun(), last]));
    }
    if (from < bytes.length) {
      this.#begun.push(bytes.subarray(from));
      this.#begunBytes += bytes.length - from;
    }
    return lines;
  }

  get begunBytes(): number {
    return this.#begunBytes;
  }

  /** Returns the bytes of the unfinished line, and forgets them. */
  takeBegun(): Buffer {
    const begun = Buffer.concat(this.#begun);
    this.#begun = [];
    this.#begunBytes = 0;
    return begun;
  }
}
