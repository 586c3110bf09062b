import { createWriteStream, type WriteStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { LineRedactor } from '../../support/line-redactor.ts';
import { redact } from '../../support/secrets.ts';
import { writeBatched } from '../../support/write-batched.ts';
import { MonotonicClock } from './monotonic-clock.ts';
import { withoutColours } from '../../support/without-colours.ts';

/** How much of the latest output is kept in memory for error reports. */
const tailBytesMax = 16 * 1024;
/** Limits the log file, so that a node that prints endlessly cannot fill the disk. */
const fileBytesMax = 64 * 1024 * 1024;
/** The width of the timestamp column: enough for a run that lasts a day, plus two spaces. */
const stampWidth = '86400.000 s'.length + 2;

/**
 * A node's standard output and standard error, across all its restarts. In the file, each line starts with
 * the time since the start of the run. The latest output is also kept in memory, without timestamps. Both have
 * their secrets masked, while `onOutput` gets the output as it is.
 */
export class NodeLog implements AsyncDisposable {
  onOutput: ((chunk: Buffer) => void) | undefined;
  readonly #name: string;
  readonly #timeNs: () => number;
  readonly #isPooled: boolean;
  readonly #path: string;
  readonly #file: WriteStream;
  readonly #redactor = new LineRedactor();
  #tail: Buffer[] = [];
  #tailBytes = 0;
  #fileBytes = 0;
  #incarnations = 0;
  #isInsideLine = false;

  /** @param name the node's name; the output is appended to `<name>.log` */
  constructor(
    { logDirectory, timeNs, isPooled = false }: Pick<ClusterOptions, 'logDirectory' | 'timeNs' | 'isPooled'>,
    name: string,
  ) {
    const ownClock = new MonotonicClock();
    this.#name = name;
    this.#isPooled = isPooled;
    this.#timeNs = timeNs ?? (() => ownClock.nowNs());
    this.#path = join(logDirectory, `${name}.log`);
    this.#file = createWriteStream(this.#path, { flags: 'a' });
    // A write error, such as a full disk, must not fail the run. Later output is then kept only in memory.
    this.#file.on('error', () => undefined);
  }

  /**
   * Call this before each start of the node. It clears the output kept in memory, and writes a marker line to
   * the file. Other code parses the marker line, so its format must not change.
   */
  startIncarnation(): void {
    this.#incarnations += 1;
    this.clearTail();
    this.note(`--- life ${this.#incarnations} of ${this.#name} begins ---`);
  }

  clearTail(): void {
    this.#tail = [];
    this.#tailBytes = 0;
  }

  write(chunk: Buffer): void {
    this.onOutput?.(chunk);
    this.#tail.push(chunk);
    this.#tailBytes += chunk.length;
    for (let first = this.#tail[0]; first !== undefined; first = this.#tail[0]) {
      if (this.#tailBytes - first.length < tailBytesMax) break;
      this.#tail.shift();
      this.#tailBytes -= first.length;
    }
    if (this.#fileBytes > fileBytesMax) return;
    this.#append(chunk);
    if (this.#fileBytes > fileBytesMax)
      this.note(`[raft-lab] more than ${fileBytesMax} bytes were printed; further output is discarded`);
  }

  /** Returns the last 16 KiB of output since the node's latest start, without colours. A truncated first line is omitted. */
  tail(): string {
    const bytes = Buffer.concat(this.#tail);
    const kept = bytes.subarray(-tailBytesMax);
    const from = bytes.length > tailBytesMax ? kept.indexOf('\n') + 1 : 0;
    return redact(withoutColours(kept.toString('utf8', from)));
  }

  /** Returns the whole file, including all output so far. */
  async whole(): Promise<string> {
    this.#file.uncork();
    await new Promise((resolve) => this.#file.write('', resolve));
    return Buffer.concat([await readFile(this.#path), Buffer.from(this.#redactor.held, 'latin1')]).toString();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#file.closed) return;
    this.#store(this.#redactor.flush());
    await new Promise<void>((resolve) => {
      this.#file.once('close', resolve);
      this.#file.end();
    });
  }

  /** Writes a message from the lab on a line of its own, even if the node's last line is unfinished. */
  note(line: string): void {
    this.#append(Buffer.from(`${this.#isInsideLine ? '\n' : ''}${line}\n`));
  }

  /** Appends `chunk` to the file, and inserts a timestamp at the start of each line. */
  #append(chunk: Buffer): void {
    if (chunk.length === 0) return;
    const stamp = `${(this.#timeNs() / 1e9).toFixed(3)} s  `.padStart(stampWidth);
    // latin1 maps each byte to one character, so binary output survives the round trip.
    const lines = chunk.toString('latin1').replaceAll(/\n(?!$)/g, `\n${stamp}`);
    const stamped = this.#isInsideLine ? lines : `${stamp}${lines}`;
    this.#isInsideLine = !lines.endsWith('\n');
    this.#fileBytes += stamped.length;
    this.#store(this.#redactor.push(stamped));
  }

  #store(latin1: string): void {
    if (latin1 !== '') writeBatched(this.#file, Buffer.from(latin1, 'latin1'), this.#isPooled);
  }
}
