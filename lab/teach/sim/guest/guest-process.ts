/**
 * Runs guests as child processes. An event of the simulator is synchronous, so this thread blocks on a pair of named
 * pipes until the guest has responded. Another thread ends a guest that does not.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { cpuMeter } from '../../../os/cpu-meter.ts';
import { guardLimits } from '../../../os/sandbox/limit-guard/limit-guard.ts';
import { processGroupOf } from '../../../os/process-group.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { GuestEnded, type Guest, type GuestCommand } from './guest.ts';
import { responseMark } from './protocol.ts';
import { StuckTimer } from './stuck-timer/stuck-timer.ts';

/**
 * The start gets what the node contract allows. An event takes milliseconds, so its limit only ends a loop or a
 * sleep.
 */
const limitMs = { start: 10_000, event: 3_000 };
/** A process is replaced after this many nodes, because a runtime may never free the code that it has loaded. */
const usesMax = 500;
const responseCharactersMax = 64 * 2 ** 20;
const stackCharactersMax = 16 * 2 ** 20;

/**
 * Starts the command again whenever it exits with code 0, and reports each exit code in place of a response. The
 * lab holds the other end of descriptor 3, so the whole process group ends with the lab, even if that is killed.
 */
const supervisor = `
(read -r _ <&3; kill -9 0) >/dev/null 2>&1 &
trap : INT QUIT
while :; do
  "$@" 3<&-
  code=$?
  printf '\\036%s\\n' $code
  [ $code = 0 ] || exit
done`;

const buffer = new Uint8Array(2 ** 16);
let timer: StuckTimer | undefined;
/** The processes without a node, the longest unused first. */
let idle: GuestProcess[] = [];

export function openGuestProcess(command: GuestCommand): Guest {
  let reused;
  while ((reused = takeIdle(command)) !== undefined && !reused.isReusable()) reused.kill();
  const child = reused ?? new GuestProcess(command);
  let events = 0;
  return {
    exchange: (event, print) => child.exchange(event, print, events++ === 0 ? limitMs.start : limitMs.event),
    cpuMeter: () => cpuMeter(({ processGroup }) => processGroup === child.pid) ?? (() => undefined),
    close() {
      if (command.isSingleUse !== true && child.stop()) idle.push(child);
      else child.kill();
    },
  };
}

/** Starts processes ahead of their use, so that they load in parallel. */
export function prepareGuestProcesses(command: GuestCommand, count: number): void {
  timer ??= new StuckTimer();
  idle.push(...Array.from({ length: count }, () => new GuestProcess(command)));
}

function takeIdle({ build }: GuestCommand): GuestProcess | undefined {
  for (const other of idle) if (other.build !== build) other.kill();
  idle = idle.filter((each) => each.build === build);
  return idle.shift();
}

class GuestProcess {
  readonly build: string;
  readonly #child: ChildProcess;
  readonly #events: number;
  readonly #responses: number;
  readonly #decoder = new StringDecoder();
  #unread = '';
  #uses = 0;
  #hasEnded = false;

  constructor({ argv, directory, env, build, sandbox }: GuestCommand) {
    this.build = build;
    const [input, output] = openPipes();
    const [shell, ...args] = sandbox?.shell ?? ['/bin/sh'];
    this.#child = spawn(shell, [...args, '-c', supervisor, 'sh', ...argv], {
      cwd: directory,
      ...sandbox?.user,
      env: {
        ...(sandbox?.environment ?? process.env),
        PYTHONHASHSEED: '0',
        PYTHONDONTWRITEBYTECODE: '1',
        ...env,
      },
      stdio: [input.read, output.write, output.write, 'pipe'],
      detached: true,
    });
    if (sandbox?.isConfined === true && this.pid !== 0) guardLimits(processGroupOf(this.pid));
    // A failed start shows as the end of the output.
    this.#child.on('error', () => undefined).unref();
    (this.#child.stdio[3] as Socket | undefined)?.on('error', () => undefined).unref();
    for (const descriptor of [input.read, output.write]) closeSync(descriptor);
    [this.#events, this.#responses] = [input.write, output.read];
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  exchange(event: string, print: (text: string) => void, withinMs: number): string {
    const response = this.#timed(withinMs, print, (onText) => {
      this.#write(event);
      return this.#read(onText);
    });
    if (typeof response === 'string' && !/^\d+$/.test(response)) return response;
    this.#hasEnded = true;
    throw response instanceof GuestEnded ? response : new GuestEnded({ code: Number(response ?? 1) });
  }

  /** Tells the node to end, without waiting for that. Returns whether the process can run another. */
  stop(): boolean {
    this.#uses += 1;
    if (this.#hasEnded || this.#uses >= usesMax) return false;
    this.#write('{"event":"stop","now":0}');
    return true;
  }

  /** Waits for the response to `stop`. */
  isReusable(): boolean {
    if (this.#uses === 0) return true;
    const response = this.#timed(
      limitMs.event,
      () => undefined,
      (onText) => this.#read(onText),
    );
    return typeof response === 'string' && !/^[1-9]/.test(response);
  }

  kill(): void {
    this.#child.stdio[3]?.destroy();
    for (const descriptor of [this.#events, this.#responses]) closeSync(descriptor);
  }

  /** What a stuck guest prints after the timer's signal is its stack, and not part of its log. */
  #timed(
    withinMs: number,
    print: (text: string) => void,
    wait: (onText: (text: string) => void) => string | undefined,
  ): string | GuestEnded | undefined {
    const stuck = (timer ??= new StuckTimer());
    let stack = '';
    stuck.start(this.pid, withinMs);
    const response = wait((text) => {
      if (!stuck.hasFired) print(text);
      else if (stack.length < stackCharactersMax) stack += text;
    });
    return stuck.stop() ? new GuestEnded({ stuckMs: withinMs, stack }) : response;
  }

  #write(event: string): void {
    try {
      writeFileSync(this.#events, `${event}\n`);
    } catch (error) {
      // The process has exited. Its output says why.
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
    }
  }

  /** Returns the next response, or undefined at the end of the output. */
  #read(onText: (text: string) => void): string | undefined {
    let response: string | undefined;
    for (let text: string | undefined = this.#unread; text !== undefined; text = this.#readSome()) {
      if (response === undefined) {
        const mark = text.indexOf(responseMark);
        if (mark !== 0 && text !== '') onText(mark < 0 ? text : text.slice(0, mark));
        if (mark < 0) continue;
        [response, text] = ['', text.slice(mark + 1)];
      }
      const end = text.indexOf('\n');
      response += end < 0 ? text : text.slice(0, end);
      if (end < 0 && response.length < responseCharactersMax) continue;
      this.#unread = end < 0 ? '' : text.slice(end + 1);
      return response;
    }
    return undefined;
  }

  #readSome(): string | undefined {
    for (;;)
      try {
        const length = readSync(this.#responses, buffer);
        return length === 0 ? undefined : this.#decoder.write(buffer.subarray(0, length));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EINTR') throw error;
      }
  }
}

interface Pipe {
  readonly read: number;
  readonly write: number;
}

/** Node's own pipes never block, so these are named ones, whose names are removed at once. */
function openPipes(): [Pipe, Pipe] {
  let folder: string | undefined;
  try {
    folder = mkdtempSync(join(tmpdir(), 'raft-lab-pipes-'));
    const paths = [join(folder, 'events'), join(folder, 'responses')] as const;
    execFileSync('mkfifo', paths);
    return [openPipe(paths[0]), openPipe(paths[1])];
  } catch (cause) {
    const advice = 'Set TMPDIR to a local folder in which you can write.';
    throw new LabError('environment', `cannot create a named pipe: ${messageOf(cause)}. ${advice}`, {
      cause,
    });
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
}

function openPipe(path: string): Pipe {
  // Opening one end blocks until the other is open.
  const both = openSync(path, 'r+');
  const pipe = { read: openSync(path, 'r'), write: openSync(path, 'w') };
  closeSync(both);
  return pipe;
}
