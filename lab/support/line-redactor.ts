import { redact } from './secrets.ts';

/** A longer line is passed on in parts, so that a program without newlines cannot fill the memory. */
const heldCharactersMax = 64 * 1024;
/** The end of such a part is held back, because a secret may have begun there. */
const overlapCharacters = 8 * 1024;

/** Masks the secrets in a stream of output. A secret may span two chunks, so an unfinished line is held back. */
export class LineRedactor {
  #held = '';

  /** The unfinished line, masked. */
  get held(): string {
    return redact(this.#held);
  }

  /** Returns the text that can be passed on. */
  push(chunk: string): string {
    const end = chunk.lastIndexOf('\n') + 1;
    const lines = end === 0 ? '' : redact(this.#held + chunk.slice(0, end));
    this.#held = end === 0 ? this.#held + chunk : chunk.slice(end);
    if (this.#held.length <= heldCharactersMax) return lines;
    const { held } = this;
    this.#held = held.slice(-overlapCharacters);
    return lines + held.slice(0, -overlapCharacters);
  }

  /** Returns the unfinished line, and forgets it. */
  flush(): string {
    const { held } = this;
    this.#held = '';
    return held;
  }
}
