import type { Leftover } from './clear.ts';
import { WatchdogProcess } from './watchdog-process.ts';

/** Notifies the watchdog that a resource no longer needs cleanup. */
export type Release = () => void;

/**
 * Guards the resources of one cluster or build. Those that were not released are cleaned up when this object
 * is disposed of, or when the lab exits, even on `kill -9`. All instances share one child process.
 */
export class Watchdog implements AsyncDisposable {
  readonly #process: WatchdogProcess;
  readonly #guarded = new Set<number>();
  #disposed: Promise<void> | undefined;

  private constructor(shared: WatchdogProcess) {
    this.#process = shared;
  }

  /**
   * Resolves once the watchdog is ready, which includes that it ignores signals.
   * @throws LabError `environment` if the watchdog cannot be started
   */
  static async start(): Promise<Watchdog> {
    return new Watchdog(await WatchdogProcess.join());
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /**
   * Registers `leftover` for cleanup. The registration is written to the watchdog's pipe before this method
   * returns. So the cleanup happens even if the lab is killed right afterwards.
   */
  guard(leftover: Leftover): Release {
    const id = this.#process.guard(leftover);
    this.#guarded.add(id);
    return () => {
      if (this.#guarded.delete(id)) this.#process.release(id);
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return (this.#disposed ??= this.#process.leave([...this.#guarded]));
  }
}
