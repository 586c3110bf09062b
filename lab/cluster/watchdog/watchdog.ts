import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { LabError } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import type { Leftover, WatchdogMessage } from './clear.ts';

/**
 * How long the watchdog may take to start. It is generous, because starting a process can be slow on a busy
 * machine.
 */
const startTimeoutMs = 120_000;

/** Notifies the watchdog that a resource no longer needs cleanup. */
export type Release = () => void;

/**
 * A child process that cleans up after the lab exits. It is connected to the lab by a pipe, which closes when
 * the lab exits, even on `kill -9`. The watchdog then cleans up every resource that is still registered, and
 * exits. Disposing of this object also closes the pipe.
 */
export class Watchdog implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #leftovers = 0;

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#ended = new Promise((resolve) => child.once('exit', resolve));
    // If the watchdog is killed, the run continues without it.
    child.stdin?.on('error', () => undefined);
  }

  /**
   * Starts the watchdog. Resolves once the watchdog is ready, which includes that it ignores signals.
   * @param environment additional environment variables, which mark the process as belonging to a test run
   * @throws LabError `environment` if the watchdog cannot be started
   */
  static async start(environment: Readonly<Record<string, string>> = {}): Promise<Watchdog> {
    // Do not pass on NODE_OPTIONS, which may contain a test runner's or debugger's options for the lab's own
    // process.
    const { NODE_OPTIONS: _, ...inherited } = process.env;
    const child = spawn(process.execPath, [siblingModule(import.meta.url, './main')], {
      // A separate Unix session protects the watchdog from the terminal's Ctrl-C and from signals to the
      // lab's process group.
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
      env: { ...inherited, ...environment },
    });
    try {
      await once(child.stdout, 'data', { signal: AbortSignal.timeout(startTimeoutMs) });
    } catch (error) {
      child.kill('SIGKILL');
      throw new LabError('environment', `the watchdog could not be started: ${String(error)}`, {
        cause: error,
      });
    }
    child.stdout.destroy();
    child.unref();
    if (child.stdin instanceof Socket) child.stdin.unref();
    return new Watchdog(child);
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /**
   * Registers `leftover` for cleanup when the lab exits. The registration is written to the watchdog's pipe
   * before this method returns. So the cleanup happens even if the lab is killed right afterwards.
   */
  guard(leftover: Leftover): Release {
    const id = ++this.#leftovers;
    this.#send({ guard: leftover, id });
    return () => this.#send({ release: id });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.ref();
    this.#child.stdin?.end();
    await this.#ended;
  }

  #send(message: WatchdogMessage): void {
    this.#child.stdin?.write(`${JSON.stringify(message)}\n`);
  }
}
