/**
 * Enforces the time, output and disk limits while a student's submission is built, in a container or as a
 * process.
 */
import type { DiskUse } from '../os/disk-bytes.ts';
import { redact } from '../support/secrets.ts';

export interface BuildLimits {
  readonly timeMs: number;
  /**
   * The memory limit. It covers all processes together, and outside a container also the
   * data segment of each. The address space is not limited, because some runtimes map terabytes.
   */
  readonly memoryBytes: number;
  readonly processes: number;
  /** The limit for each file that the build writes. */
  readonly fileBytes: number;
  readonly diskBytes: number;
  readonly files: number;
  /** The limit for the build's total output. */
  readonly outputBytes: number;
}

export const buildLimits: BuildLimits = {
  timeMs: 300_000,
  memoryBytes: 3 * 2 ** 30,
  processes: 1_024,
  fileBytes: 2 ** 30,
  diskBytes: 3 * 2 ** 30,
  files: 200_000,
  outputBytes: 16 * 2 ** 20,
};

export interface BuildEnd {
  /** Why the build failed, or undefined if it succeeded. */
  readonly problem: string | undefined;
  /** The last part of the build's output. */
  readonly output: string;
  /** Set if the build has failed after it tried to reach a host that it may not or cannot reach. */
  readonly lackedNetwork?: true;
}

/** An image gets twice the time of a build, because its base image may have to be pulled first. */
export function imageLimits(buildSeconds = buildLimits.timeMs / 1_000): BuildLimits {
  return { ...buildLimits, timeMs: 2 * buildSeconds * 1_000 };
}

const outputKeptCharacters = 16_384;
const mebibyte = 2 ** 20;
/** The interval between two checks of the disk usage. */
const checkIntervalMs = 200;

export type MeasureDisk = () => Promise<DiskUse>;

export class BuildWatch implements Disposable {
  readonly #limits: BuildLimits | undefined;
  readonly #signal: AbortSignal;
  readonly #measure: MeasureDisk | undefined;
  readonly #over = new AbortController();
  readonly #interrupt = () => this.#over.abort('grading was interrupted');
  readonly #timeLimit: NodeJS.Timeout | undefined;
  #nextCheck: NodeJS.Timeout | undefined;
  #output = '';
  #printedBytes = 0;
  #isTimedOut = false;

  /** Without limits, it only collects the output and follows the signal. */
  constructor(limits: BuildLimits | undefined, signal: AbortSignal, measure?: MeasureDisk) {
    this.#limits = limits;
    this.#signal = signal;
    this.#measure = measure;
    this.#timeLimit =
      limits &&
      setTimeout(() => {
        this.#isTimedOut = !this.#over.signal.aborted;
        this.#over.abort(`it did not finish within ${limits.timeMs / 1_000} s`);
      }, limits.timeMs);
    signal.addEventListener('abort', this.#interrupt);
    if (signal.aborted) this.#interrupt();
    if (limits !== undefined) void this.#check();
  }

  /**
   * Aborted when a limit is exceeded or grading is interrupted. The abort reason is the message for the user.
   */
  get over(): AbortSignal {
    return this.#over.signal;
  }

  /** Whether the first limit that the build exceeded is its time limit. */
  get isTimedOut(): boolean {
    return this.#isTimedOut;
  }

  get output(): string {
    return redact(this.#output);
  }

  write(chunk: Buffer | string): void {
    const { outputBytes = Infinity } = this.#limits ?? {};
    this.#printedBytes += chunk.length;
    this.#output = (this.#output + chunk.toString()).slice(-outputKeptCharacters);
    if (this.#printedBytes > outputBytes)
      this.#over.abort(`it printed more than ${outputBytes / mebibyte} MiB`);
  }

  /**
   * Waits for the build to end. Returns the failure message, or undefined if the build succeeded. If the
   * build exceeds a limit, returns that limit's message at once, and the caller must kill the build.
   */
  async until(ended: Promise<string | undefined>): Promise<string | undefined> {
    const { signal } = this.#over;
    const exceeded = new Promise<string>((resolve) => {
      const onAbort = () => resolve(String(signal.reason));
      signal.addEventListener('abort', onAbort);
      if (signal.aborted) onAbort();
    });
    return (await Promise.race([exceeded, ended])) ?? (await this.#exceededDiskLimit());
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timeLimit);
    clearTimeout(this.#nextCheck);
    this.#signal.removeEventListener('abort', this.#interrupt);
    this.#over.abort('the build has finished');
  }

  async #check(): Promise<void> {
    const problem = await this.#exceededDiskLimit();
    if (problem !== undefined) this.#over.abort(problem);
    if (!this.#over.signal.aborted) this.#nextCheck = setTimeout(() => void this.#check(), checkIntervalMs);
  }

  async #exceededDiskLimit(): Promise<string | undefined> {
    if (this.#limits === undefined || this.#measure === undefined) return undefined;
    const { bytes, files } = await this.#measure();
    const { diskBytes, files: filesMax } = this.#limits;
    if (bytes > diskBytes) return `it wrote more than ${diskBytes / mebibyte} MiB`;
    return files > filesMax ? `it created more than ${filesMax} files` : undefined;
  }
}
