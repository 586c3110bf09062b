import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { LabError } from '../../support/lab-error.ts';
import { moduleBeside } from '../../support/module-beside.ts';
import type { Leftover, WatchdogMessage } from './clear.ts';

/** A busy machine takes its time to start a process. */
const startTimeoutMs = 120_000;

/** Tells the watchdog that a leftover is gone. */
export type Release = () => void;

/**
 * A child that outlives the lab for as long as it takes to clear away the lab's remains. Even `kill -9`
 * closes the pipe between them. Disposing of it clears away everything that was not released, and ends it.
 */
export class Watchdog implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #leftovers = 0;

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#ended = new Promise((resolve) => child.once('exit', resolve));
    // A watchdog that was killed leaves the run unguarded, which is no reason to end it.
    child.stdin?.on('error', () => undefined);
  }

  /**
   * Resolves once it watches, and ignores signals. Rejects with a `LabError('environment')`.
   *
   * @param environment is added to the watchdog's own, so that its run can be told.
   */
  static async start(environment: Readonly<Record<string, string>> = {}): Promise<Watchdog> {
    // Options that were meant for the lab's own process (a test runner's, a debugger's) are not passed on.
    const { NODE_OPTIONS: _, ...inherited } = process.env;
    const child = spawn(process.execPath, [moduleBeside(import.meta.url, './main')], {
      // In a session of its own, neither the terminal's Ctrl-C nor the end of the lab's process group reaches
      // it.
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
    return new Watchdog(child);
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** From now on `leftover` is cleared away when the lab ends. The line is in the pipe when this returns. */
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
