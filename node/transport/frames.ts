/**
 * Framing for the binary peer protocol. If a faulty link drops bytes mid-stream, the rest would be parsed at
 * the wrong offset. To detect that, each header has its own checksum and a sequence number, and the reader
 * closes the connection on any mismatch.
 */
import { MalformedBytes } from '../encoding/bytes.ts';
import { crc32c } from '../encoding/crc32c.ts';

/**
 * Size of a frame header. It has four 4-byte fields: length, sequence number, content checksum, and a
 * checksum of those three fields.
 */
const headerBytes = 16;
/** Maximum size of a frame. It is far above any append, and limits the memory that one connection can use. */
const maxFrameBytes = 2 ** 23;

/** Encodes the frames for one direction of one connection. */
export class FrameWriter {
  #number = 0;

  /** Returns `content` prefixed with its header. */
  frame(content: Uint8Array): Buffer {
    const frame = Buffer.allocUnsafe(headerBytes + content.length);
    this.#number = (this.#number + 1) >>> 0;
    frame.writeUInt32LE(content.length, 0);
    frame.writeUInt32LE(this.#number, 4);
    frame.writeUInt32LE(crc32c(content), 8);
    frame.writeUInt32LE(crc32c(frame.subarray(0, 12)), 12);
    frame.set(content, headerBytes);
    return frame;
  }
}

/** Decodes the frames from one direction of one connection. */
export class FrameReader {
  #number = 0;
  #rest: Buffer = Buffer.alloc(0);

  /**
   * Adds received bytes, and returns the contents of the frames that are now complete.
   * @throws MalformedBytes if the bytes are not the next frame. The rest of the stream is then unusable.
   */
  push(chunk: Buffer): Buffer[] {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const contents: Buffer[] = [];
    let at = 0;
    while (at + headerBytes <= bytes.length) {
      const length = this.#readHeader(bytes.subarray(at, at + headerBytes));
      const start = at + headerBytes;
      if (start + length > bytes.length) break;
      const content = bytes.subarray(start, start + length);
      if (crc32c(content) !== bytes.readUInt32LE(at + 8)) {
        throw new MalformedBytes('checksum mismatch in the content of a frame');
      }
      contents.push(content);
      this.#number = (this.#number + 1) >>> 0;
      at = start + length;
    }
    this.#rest = at === bytes.length ? Buffer.alloc(0) : bytes.subarray(at);
    return contents;
  }

  #readHeader(header: Buffer): number {
    if (crc32c(header.subarray(0, 12)) !== header.readUInt32LE(12)) {
      throw new MalformedBytes('bytes were lost: checksum mismatch in a frame header');
    }
    const number = header.readUInt32LE(4);
    const expected = (this.#number + 1) >>> 0;
    if (number !== expected)
      throw new MalformedBytes(`frames were lost: expected frame ${expected}, saw ${number}`);
    const length = header.readUInt32LE(0);
    if (length > maxFrameBytes) {
      throw new MalformedBytes(`expected a frame of at most ${maxFrameBytes} bytes, saw ${length}`);
    }
    return length;
  }
}
