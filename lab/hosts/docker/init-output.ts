/** Separates a node's output from the lines with which the container's init (`init/init.c`) reports its exits. */
import { randomBytes } from 'node:crypto';
import { containerEndOf, type ContainerEnd, type OutputSink } from './container-output.ts';

/** The marker's first character. It is rare in output, so output is almost never held back. */
const recordSeparator = '\x1e';

export interface ReportedEnd extends ContainerEnd {
  /** Whether the container reached its own memory limit while the node ran. Only the init can tell. */
  readonly hasReachedLimit?: boolean;
}

export class InitOutput implements OutputSink {
  /** Starts each report. It is random, so that a node cannot forge one. */
  readonly marker = `${recordSeparator}${randomBytes(16).toString('hex')}`;
  readonly #log: OutputSink;
  /** The end of the output so far, if it could be the start of a report. */
  #held: Buffer = Buffer.alloc(0);
  #nextEnd = Promise.withResolvers<ReportedEnd>();

  constructor(log: OutputSink) {
    this.#log = log;
  }

  /** Resolves at the node's next exit, after all its output has been written to the log. */
  get nextEnd(): Promise<ReportedEnd> {
    return this.#nextEnd.promise;
  }

  write(chunk: Buffer): void {
    const bytes = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
    const reportAt = this.#startOfReport(bytes);
    if (reportAt > 0) this.#log.write(bytes.subarray(0, reportAt));
    this.#held = bytes.subarray(reportAt);
    if (!this.#held.includes('\n')) return;
    // Nothing follows a report until the lab starts the node again.
    const [, code, oomKills, limitHits] = this.#held.toString('latin1').split(' ');
    this.#held = Buffer.alloc(0);
    const end = containerEndOf(Number(code), Number(oomKills) > 0);
    this.#nextEnd.resolve({ ...end, hasReachedLimit: Number(limitHits) > 0 });
    this.#nextEnd = Promise.withResolvers();
  }

  /** Returns the offset of a complete or incomplete report, or the length of `bytes` if there is none. */
  #startOfReport(bytes: Buffer): number {
    const at = bytes.lastIndexOf(recordSeparator);
    const isMarker = at >= 0 && this.marker.startsWith(bytes.toString('latin1', at, at + this.marker.length));
    return isMarker ? at : bytes.length;
  }
}
