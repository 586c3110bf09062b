/** Reads the output of one Go test, and decides how the test ended. */
import { basename, dirname, join, relative } from 'node:path';
import { programFolder } from '../overlay.ts';
import { kindOfMessage, type FailureKind } from './failure-kind.ts';
import type { TestLimits } from './test-limits.ts';
import type { TestSuite } from './test-suite.ts';

/** The test's exit code, or why it has none. */
export type Exit = number | 'out-of-memory' | { readonly stopped: string };

export interface GoTestFailure {
  readonly kind: FailureKind;
  /** The further lines of the tester's message. */
  readonly details?: readonly string[];
  /** The student's line that panicked. */
  readonly panic?: { readonly path: string; readonly line: number };
}

export type TestEnd =
  | { readonly outcome: 'passed'; readonly virtualSeconds: number }
  /** The test called `t.Skip`. */
  | { readonly outcome: 'skipped' }
  | ({ readonly outcome: 'failed'; readonly reason: string } & GoTestFailure)
  /** The test reached a limit of the lab, so it has no result. */
  | {
      readonly outcome: 'inconclusive';
      readonly reason: string /** Set if another attempt may have one. */;
      readonly isTransient?: true;
    };

/** With `-test.v=test2json`, Go starts its own lines with this character, and prints cannot imitate them. */
const marker = '\u0016';
/** Go 1.27 also puts ^O and ^N around an error, and ^[ before any such character in a message. */
const errorMarkers = '\u000f\u000e';
const escape = '\u001b';
const framing = new RegExp(`${escape}(?=[${escape}${marker}${errorMarkers}])|[${errorMarkers}]`, 'g');
const lineMax = 300;
const detailLinesMax = 6;
export const stackLinesMax = 60;
/** awk must be able to read this pattern too. */
export const crash = /^(panic: |fatal error: |SIGXCPU: |limit of the test: )/;
/** Matches a message of `t.Fatalf`, and one of the `Fatalf` that the tester has had since 2025. */
const testerMessage = /(?<= {4})[\w.-]+\.go:\d+: .*|^Fatal: .*/;
const outOfMemory = /^fatal error: .*(?:out of memory|cannot allocate memory)/;
/** The test runs in a folder that has only some of the student's files. */
const missingFile = /no such file or directory|permission denied/;
const machineError = /no space left|too many open files|temporarily unavailable/;

export class TestOutput {
  readonly #test: string;
  readonly #suite: TestSuite;
  #unfinished = '';
  #result: { readonly word: string; readonly seconds: number } | undefined;
  #lastLine = '';
  #message: string | undefined;
  #details: string[] = [];
  #isInMessage = false;
  /** The first lines of a crash report. */
  readonly #crash: string[] = [];

  constructor(test: string, suite: TestSuite) {
    this.#suite = suite;
    this.#test = test;
  }

  /** Reads more output, and returns it as plain `go test -v` would print it. */
  add(output: string): string {
    const text = output.replaceAll(framing, '');
    const lines = (this.#unfinished + text).split('\n');
    this.#unfinished = (lines.pop() ?? '').slice(-lineMax);
    for (const line of lines) this.#read(line);
    return text.replaceAll(marker, '');
  }

  #read(line: string): void {
    const [printed = '', own] = line.split(marker);
    const [, word, test, seconds] = /^--- (\w+): (\S+) \(([\d.]+)s\)/.exec(own ?? '') ?? [];
    if (word !== undefined && test === this.#test) this.#result = { word, seconds: Number(seconds) };
    if (printed.trim() === '') return;
    const short = printed.slice(0, lineMax);
    if (this.#crash.length > 0 ? this.#crash.length < stackLinesMax : crash.test(short))
      this.#crash.push(short);
    if (this.#result !== undefined) return;
    this.#lastLine = short;
    this.#readMessage(short);
  }

  #readMessage(line: string): void {
    // Go indents the further lines of a message, such as the expected and the actual value.
    this.#isInMessage &&= line.startsWith(' '.repeat(8)) && this.#details.length < detailLinesMax;
    if (this.#isInMessage) this.#details.push(line.trim());
    const message = testerMessage.exec(line)?.[0];
    if (message === undefined || this.#message?.startsWith('Fatal: ') === true || this.#showsWrongData())
      return;
    [this.#message, this.#details, this.#isInMessage] = [message, [], true];
  }

  #showsWrongData(): boolean {
    return this.#message !== undefined && kindOfMessage(this.#message) === 'safety';
  }

  end(exit: Exit, limits: TestLimits): TestEnd {
    this.#read(this.#unfinished);
    if (exit === 0 && this.#result?.word === 'PASS')
      return { outcome: 'passed', virtualSeconds: this.#result.seconds };
    if (exit === 0 && this.#result?.word === 'SKIP') return { outcome: 'skipped' };
    const [first = ''] = this.#crash;
    const { place, panic } = this.#crashedAt();
    if (first.startsWith('SIGXCPU'))
      return inconclusive(
        `out of CPU time${place}. The limits are ${limits.tickCpuSeconds} s for 0.1 s of virtual time, and ${limits.cpuSeconds} s in all`,
      );
    if (exit === 'out-of-memory' || outOfMemory.test(first))
      return inconclusive(`out of memory${place}: the limit is ${limits.memoryBytes / 2 ** 20} MiB`);
    if (typeof exit !== 'number') return transient(`the test was stopped: ${exit.stopped}`);
    if (exit === 0) return inconclusive('the test exited without a result');
    // After one of the tester's clients has failed, the test may wait for it forever.
    if (this.#showsWrongData()) return failed(this.#message ?? '', { details: this.#details });
    const [, limit] = /^limit of the test: (.*)/.exec(first) ?? [];
    if (limit !== undefined)
      return failed(limit, {
        kind: limit.startsWith('the test did not end') ? 'hang' : 'speed',
        details: this.#crash.slice(1, 1 + detailLinesMax),
      });
    if (first.startsWith('panic: test timed out'))
      return failed(`the test did not end in ${limits.testMinutes} minutes: a deadlock?`, { kind: 'hang' });
    if (first !== '')
      return failed(`${first}${place}`, panic === undefined ? { kind: 'other' } : { kind: 'safety', panic });
    if (this.#result !== undefined && this.#message !== undefined)
      return failed(this.#message.trim(), { details: this.#details });
    // A test that has no result was ended by `log.Fatalf`, whose message is the last line.
    return failed(this.#lastLine.trim().replace(/^\d{4}\/\d\d\/\d\d [\d:.]+ /, ''));
  }

  /** Names the innermost line of the crashed goroutine that is in a package of the course. */
  #crashedAt(): { readonly place: string } & Pick<GoTestFailure, 'panic'> {
    const { course, folder, ownFiles } = this.#suite;
    // These packages only encode a map that their caller shares.
    const encoders = this.#crash[0]?.includes('concurrent map') === true ? ['labgob', 'labrpc'] : [];
    for (const frame of this.#crash) {
      const [, path = '', line] = /^\t(.*\.go):(\d+)/.exec(frame) ?? [];
      if (!path.startsWith(`${course.module}/`)) continue;
      const file = join(course.root, path.slice(course.module.length));
      if (file.startsWith(programFolder(course)) || encoders.includes(basename(dirname(file)))) continue;
      const name = dirname(file) === folder ? basename(file) : relative(course.root, file);
      const isOwn = ownFiles.some((own) => own.path === file);
      return { place: ` at ${name}:${line}`, ...(isOwn && { panic: { path: file, line: Number(line) } }) };
    }
    return { place: '' };
  }
}

const inconclusive = (reason: string): TestEnd => ({ outcome: 'inconclusive', reason });
const transient = (reason: string): TestEnd => ({ outcome: 'inconclusive', reason, isTransient: true });

function failed(reason: string, known: Partial<GoTestFailure> = {}): TestEnd {
  if (machineError.test(reason)) return transient(reason);
  if (missingFile.test(reason)) return inconclusive(reason);
  return { outcome: 'failed', reason, kind: kindOfMessage(reason), ...known };
}
