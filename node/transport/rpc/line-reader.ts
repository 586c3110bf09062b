/** Splits one direction of a connection into lines. */
import { MalformedLine } from './fields.ts';

const newline = 0x0a;
/** Maximum length of a line, which limits the memory that one connection can use. */
const maxBytes = 2 ** 24;

export class LineReader {
  /** The chunks of the current, incomplete line. */
  #parts: Buffer[] = [];
  #bytes = 0;

  /**
   * Adds received bytes, and returns the lines that are now complete, without their newlines.
   * @throws MalformedLine if a line is too long.
   */
  push(chunk: Buffer): string[] {
    const lines: string[] = [];
    let from = 0;
    for (let end = chunk.indexOf(newline); end >= 0; end = chunk.indexOf(newline, from)) {
      this.#add(chunk.subarray(from, end));
      lines.push(Buffer.concat(this.#parts).toString());
      this.#parts = [];
      this.#bytes = 0;
      from = end + 1;
    }
    this.#add(chunk.subarray(from));
    return lines;
  }

  #add(part: Buffer): void {
    this.#parts.push(part);
    this.#bytes += part.length;
    if (this.#bytes > maxBytes) throw new MalformedLine(`expected a line of at most ${maxBytes} bytes`);
  }
}
