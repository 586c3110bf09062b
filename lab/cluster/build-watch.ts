/** Ends a submission's build at its limits of time, output and disk. Containers and processes share it. */
import type { DiskUse } from './process/disk-bytes.ts';

export interface BuildLimits {
  readonly timeMs: number;
  /**
   * Of all processes in a container together; elsewhere of each, and then of its data only. Some languages
   * map terabytes.
   */
  readonly memoryBytes: number;
  readonly processes: number;
  /** The limit for each file that the build writes. */
  readonly fileBytes: number;
  readonly diskBytes: number;
  readonly files: number;
  /** The limit for all that the build prints. */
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
  /** Why it failed; undefined if it succeeded. */
  readonly problem: string | undefined;
  /** The end of its output. */
  readonly output: string;
}

const outputKeptCharacters = 16_384;
const mebibyte = 2 ** 20;
/** Between two looks at the disk. */
const lookEveryMs = 200;

export type MeasureDisk = () => Promise<DiskUse>;

export class BuildWatch implements Disposable {
  readonly #limits: BuildLimits;
  readonly #signal: AbortSignal;
  readonly #measure: MeasureDisk;
  readonly #over = new AbortController();
  readonly #interrupt = () => this.#over.abort('grading was interrupted');
  readonly #timeLimit: NodeJS.Timeout;
  #nextLook: NodeJS.Timeout | undefined;
  #output = '';
  #printedBytes = 0;

  constructor(limits: BuildLimits, signal: AbortSignal, measure: MeasureDisk) {
    this.#limits = limits;
    this.#signal = signal;
    this.#measure = measure;
    const { timeMs } = limits;
    this.#timeLimit = setTimeout(() => this.#over.abort(`it did not end within ${timeMs / 1_000} s`), timeMs);
    signal.addEventListener('abort', this.#interrupt);
    if (signal.aborted) this.#interrupt();
    void this.#look();
  }

  /** Aborted, with the reason in words, when a limit is reached or grading is interrupted. */
  get over(): AbortSignal {
    return this.#over.signal;
  }

  get output(): string {
    return this.#output;
  }

  write(chunk: Buffer | string): void {
    const { outputBytes } = this.#limits;
    this.#printedBytes += chunk.length;
    this.#output = (this.#output + chunk.toString()).slice(-outputKeptCharacters);
    if (this.#printedBytes > outputBytes)
      this.#over.abort(`it printed more than ${outputBytes / mebibyte} MiB`);
  }

  /**
   * Resolves with the result of `ended`, or with the limit that was reached before. The caller ends the
   * build.
   */
  async until(ended: Promise<string | undefined>): Promise<string | undefined> {
    const { signal } = this.#over;
    const broken = new Promise<string>((resolve) => {
      const tell = () => resolve(String(signal.reason));
      signal.addEventListener('abort', tell);
      if (signal.aborted) tell();
    });
    return (await Promise.race([broken, ended])) ?? this.#whyTooMuch(await this.#measure());
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timeLimit);
    clearTimeout(this.#nextLook);
    this.#signal.removeEventListener('abort', this.#interrupt);
    this.#over.abort('it is over');
  }

  async #look(): Promise<void> {
    const problem = this.#whyTooMuch(await this.#measure());
    if (problem !== undefined) this.#over.abort(problem);
    if (!this.#over.signal.aborted) this.#nextLook = setTimeout(() => void this.#look(), lookEveryMs);
  }

  #whyTooMuch({ bytes, files }: DiskUse): string | undefined {
    const { diskBytes, files: filesMax } = this.#limits;
    if (bytes > diskBytes) return `it wrote more than ${diskBytes / mebibyte} MiB`;
    return files > filesMax ? `it made more than ${filesMax} files` : undefined;
  }
}
