/** Parses the events that `recorder/channel.c` sends. */
import { recordBytesMax } from './operation-log.ts';
import type { Attributes } from './operation.ts';

export interface RecorderEvent {
  readonly kind: string;
  /** A string, because an inode number can exceed 2^53. */
  readonly inode: string;
  readonly first: number;
  readonly second: number;
  readonly path: string;
  readonly data: Buffer;
  /** The file's attributes after a change. Their `mode` includes the file's type. */
  readonly after?: Attributes | undefined;
}

const headPattern =
  /^([a-z-]+) (\d+) (\d{1,15}) (\d{1,15}) (\d{1,4}) (\d{1,15})(?: (\d{1,6}) (\d+:\d+) (-?\d+))?$/;
const headBytesMax = 200;

export class EventParser {
  #chunks: Buffer[] = [];
  #length = 0;
  /** The next event cannot be complete until this many bytes have arrived. */
  #needed = 0;

  /** Yields the events that `chunk` completes. Throws if the bytes are not valid events. */
  *parse(chunk: Buffer): Generator<RecorderEvent> {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#needed) return;
    let rest = Buffer.concat(this.#chunks);
    for (;;) {
      const headEnd = rest.indexOf('\n');
      this.#needed = 0;
      if (headEnd === -1 && rest.length < headBytesMax) break;
      const head = headPattern.exec(rest.toString('latin1', 0, Math.min(headEnd, headBytesMax)));
      if (head === null) throw new Error('the recorder sent an invalid event');
      const [, kind = '', inode = '', first, second, pathBytes, dataBytes, mode, owner, modified] = head;
      const pathEnd = headEnd + 1 + Number(pathBytes);
      this.#needed = pathEnd + Number(dataBytes);
      if (this.#needed > recordBytesMax) throw new Error('the node wrote too many bytes in one call');
      if (rest.length < this.#needed) break;
      const [path, data] = [
        rest.toString('utf8', headEnd + 1, pathEnd),
        rest.subarray(pathEnd, this.#needed),
      ];
      rest = rest.subarray(this.#needed);
      const after =
        owner === undefined ? undefined : { mode: Number(mode), owner, modifiedUs: Number(modified) };
      yield { kind, inode, first: Number(first), second: Number(second), path, data, after };
    }
    [this.#chunks, this.#length] = [[rest], rest.length];
  }
}
