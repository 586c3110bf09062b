/** What one node prints during a run, in all its incarnations. */
import type { NodeId } from '../../../formats/history/history.ts';
import { incarnationMark } from '../../../formats/history/trace.ts';
import type { Print } from '../../../formats/recording/program-run.ts';
import { redact } from '../../../support/secrets.ts';

/** Prints beyond this many characters are not kept in the log. */
const keptCharactersMax = 8 * 2 ** 20;
/** Each line counts as this many characters more, for its timestamp and its object. */
const lineOverhead = 50;
const tailCharactersMax = 16_384;
const stampWidth = 12;

export class OutputCollector {
  readonly #node: NodeId;
  readonly #nowNs: () => number;
  readonly #onPrint: ((text: string) => void) | undefined;
  readonly #lines: (Print & { readonly isNote: boolean })[] = [];
  #room = keptCharactersMax;
  #unfinished = '';
  #tail = '';
  #fatal: string | undefined;

  constructor(node: NodeId, nowNs: () => number, onPrint?: (text: string) => void) {
    this.#onPrint = onPrint;
    this.#node = node;
    this.#nowNs = nowNs;
  }

  get prints(): Print[] {
    return this.#lines.flatMap(({ isNote, ...print }) => (isNote ? [] : [print]));
  }

  /** The whole output, in the format of `nodes/<id>.log`. */
  get log(): string {
    return this.#lines
      .map(({ atNs, text }) => `${`${(atNs / 1e9).toFixed(3)} s  `.padStart(stampWidth)}${text}\n`)
      .join('');
  }

  /** The end of the current incarnation's output. If it crashed, that is the beginning of Go's report. */
  get tail(): string {
    return this.#fatal ?? this.#tail.slice(-tailCharactersMax);
  }

  /** Go's report of a panic or a fatal error in the current incarnation. */
  get fatal(): string | undefined {
    return this.#fatal;
  }

  startIncarnation(number: number): void {
    [this.#unfinished, this.#tail, this.#fatal] = ['', '', undefined];
    this.note(`${incarnationMark}${number} of ${this.#node} begins ---`);
  }

  /** Adds lines of the lab's own. */
  note(lines: string): void {
    for (const text of lines.split('\n'))
      this.#lines.push({ node: this.#node, atNs: this.#nowNs(), text, isNote: true });
  }

  write(text: string): void {
    const lines = (this.#unfinished + text).split('\n');
    this.#unfinished = (lines.pop() ?? '').slice(0, tailCharactersMax);
    for (const line of lines) this.#addLine(redact(line).slice(0, tailCharactersMax));
  }

  /** Ends a line that has no newline. */
  flush(): void {
    if (this.#unfinished !== '') this.write('\n');
  }

  /** Call this after each step that the node survives: a line such as "panic: …" was then only a print. */
  survived(): void {
    this.#fatal = undefined;
  }

  #addLine(text: string): void {
    if (this.#fatal === undefined && /^(?:panic|fatal error): /.test(text)) this.#fatal = '';
    if (this.#fatal !== undefined && this.#fatal.length < tailCharactersMax) this.#fatal += `${text}\n`;
    if (this.#tail.length > 4 * tailCharactersMax) this.#tail = this.#tail.slice(-tailCharactersMax);
    this.#tail += `${text}\n`;
    if (this.#room < 0) return;
    this.#room -= text.length + lineOverhead;
    this.#lines.push({ node: this.#node, atNs: this.#nowNs(), text, isNote: false });
    this.#onPrint?.(text);
    if (this.#room < 0) this.note('[raft-lab] too much was printed; further output is discarded');
  }
}
