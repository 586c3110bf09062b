/** One process of a client program. It handles one request at a time. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { clearTimeout, setTimeout } from 'node:timers';
import { LabError } from '../../support/lab-error.ts';
import { killGroup, processGroupOf } from '../../os/process-group.ts';
import { LineSplitter } from '../protocols/line-splitter.ts';
import type { Watchdog } from '../../os/watchdog/watchdog.ts';
import { excerpt } from '../../support/excerpt.ts';
import { isReadyLine, parseResponse, type ClientRequest, type ClientResponse } from './protocol.ts';
import { redact } from '../../support/secrets.ts';

export interface ProcessOptions {
  readonly argv: readonly [string, ...string[]];
  readonly directory: string;
  /** Added to the lab's own environment. */
  readonly environment: Readonly<Record<string, string>>;
  readonly watchdog: Watchdog;
  readonly startMs: number;
  readonly onReady: () => void;
  /** Called if the process does not start, or breaks the protocol. */
  readonly onFailure: (error: LabError) => void;
  /** Called if it exits after it was ready. */
  readonly onCrash: (error: LabError) => void;
}

interface Pending {
  readonly request: ClientRequest & { readonly id: number };
  readonly onResponse: (response: ClientResponse) => void;
}

const lineBytesMax = 1024 * 1024;
const outputCharactersMax = 2_000;
/** How long to wait for the last output after an exit. A child of the process may keep the pipes open. */
const lastOutputMs = 200;
const onlyResponses = 'Print one response for each request, and send all other output to stderr';

export class ClientProcess {
  readonly #options: ProcessOptions;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines = new LineSplitter();
  readonly #kill: (() => Promise<void>) | undefined;
  readonly #timer: NodeJS.Timeout;
  #ended: Promise<void> | undefined;
  #pending: Pending | undefined;
  #isReady = false;
  #lastId = 0;
  #output = '';

  constructor(options: ProcessOptions) {
    const { argv, directory, environment, watchdog, startMs } = options;
    this.#options = options;
    // In its own process group, the program is killed with its children, and Ctrl-C does not crash it.
    const child = spawn(argv[0], argv.slice(1), {
      cwd: directory,
      env: { ...process.env, ...environment },
      detached: true,
    });
    this.#child = child;
    this.#timer = setTimeout(() => {
      this.#fail(`did not print {"ready": true} within ${startMs / 1_000} s`, 'Print it, and flush stdout');
    }, startMs);
    child.on('error', ({ message }) => {
      this.#fail(`cannot be started in ${directory}: ${message}`, 'Check the command, and build it first');
    });
    if (child.pid === undefined) return;
    const group = processGroupOf(child.pid);
    const release = watchdog.guard({ kind: 'process-group', ...group });
    // If the kill fails, the watchdog tries again.
    this.#kill = () => killGroup(group).then(release, () => undefined);
    child.on('exit', (code, signal) => this.#onExit(signal ?? `code ${code}`));
    child.stdin.on('error', () => undefined);
    child.stdout.on('data', (bytes: Buffer) => this.#onBytes(bytes));
    child.stderr.setEncoding('utf8').on('data', (text: string) => this.#keep(text));
  }

  get isReady(): boolean {
    return this.#isReady;
  }

  /** The end of the program's stderr, and of what it printed before it was ready. */
  get output(): string {
    return redact(this.#output.trim());
  }

  send(fields: ClientRequest, onResponse: Pending['onResponse']): void {
    const request = { id: ++this.#lastId, ...fields };
    this.#pending = { request, onResponse };
    this.#child.stdin.write(`${JSON.stringify(request)}\n`);
  }

  /** Kills the process. No callback is called afterwards. */
  end(): Promise<void> {
    clearTimeout(this.#timer);
    return (this.#ended ??= this.#kill?.().then(() => this.#closePipes()) ?? Promise.resolve());
  }

  #closePipes(): void {
    for (const pipe of this.#child.stdio) pipe?.destroy();
  }

  #keep(text: string): void {
    this.#output = (this.#output + text).slice(-outputCharactersMax);
  }

  #onBytes(bytes: Buffer): void {
    for (const line of this.#lines.push(bytes)) this.#onLine(line.toString().trim());
    if (this.#lines.partialBytes > lineBytesMax)
      this.#fail(`printed a line of more than ${lineBytesMax} bytes`, onlyResponses);
  }

  #onLine(line: string): void {
    if (this.#ended !== undefined || line === '') return;
    if (this.#isReady) this.#onResponse(line);
    else if (isReadyLine(line)) {
      clearTimeout(this.#timer);
      this.#isReady = true;
      this.#options.onReady();
    } else this.#keep(`${line}\n`);
  }

  #onResponse(line: string): void {
    const pending = this.#pending;
    const response =
      pending === undefined
        ? 'no request is open'
        : parseResponse(line, pending.request.id, pending.request.op);
    if (typeof response === 'string') {
      this.#fail(`printed an invalid response (${response}): ${excerpt(line)}`, onlyResponses);
      return;
    }
    this.#pending = undefined;
    pending?.onResponse(response);
  }

  #onExit(how: string): void {
    const fail = (): void => {
      if (this.#isReady)
        this.#fail(
          `exited with ${how}`,
          'Catch every error, and respond with "ok": false',
          this.#options.onCrash,
        );
      else this.#fail(`exited with ${how} before it printed {"ready": true}`, 'Try the command in a shell');
    };
    this.#child.on('close', fail);
    setTimeout(fail, lastOutputMs).unref();
  }

  #fail(problem: string, fix: string, report = this.#options.onFailure): void {
    if (this.#ended !== undefined) return;
    void this.end();
    const lines = [
      `The client program "${this.#options.argv.join(' ')}" ${problem}. ${fix} (docs/test/client-program.md).`,
      ...(this.#pending ? [`Its last request: ${JSON.stringify(this.#pending.request)}`] : []),
      ...(this.output === '' ? [] : ['Its last output:', this.output]),
    ];
    report(new LabError('environment', lines.join('\n')));
  }
}
