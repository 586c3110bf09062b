/** A further driver in a process of its own, for a machine with more cores than one event loop can keep busy. */
import { fork, type ChildProcess } from 'node:child_process';
import { LabError } from '../../../support/lab-error.ts';
import { siblingModule, threadArguments } from '../../../support/sibling-module.ts';
import type { DrivenOptions, DrivenRun, Driver, DriverContext } from '../driver.ts';
import type { DriverReport, DriverRequest, DriverSetup } from './messages.ts';

export class DriverProcess implements Driver {
  isSaturated = false;
  readonly #child: ChildProcess;
  readonly #logLine: DriverContext['logLine'];
  readonly #running = new Map<number, PromiseWithResolvers<DrivenRun>>();
  /** Stays false if the process does not start. The other drivers then go on without it. */
  #admits = false;
  #started = 0;

  constructor(setup: DriverSetup, logLine?: DriverContext['logLine']) {
    const file = siblingModule(import.meta.url, 'main');
    this.#logLine = logLine;
    // A detached process does not get Ctrl-C, so the pool can cancel its runs in order.
    this.#child = fork(file, {
      execArgv: threadArguments(file),
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    })
      .on('message', (report: DriverReport) => this.#receive(report))
      .on('error', ({ message }) => this.#fail(message))
      .on('exit', (code, signal) => this.#fail(`it exited with ${signal ?? code}`));
    this.#send(setup);
  }

  admits(): boolean {
    return this.#admits;
  }

  async run(options: DrivenOptions, cancelled: AbortSignal): Promise<DrivenRun> {
    const [id, result] = [this.#started++, Promise.withResolvers<DrivenRun>()];
    const cancel = (): void => this.#send({ kind: 'cancel', id });
    this.#admits = false;
    this.#running.set(id, result);
    this.#send({ kind: 'run', id, options });
    if (cancelled.aborted) cancel();
    cancelled.addEventListener('abort', cancel);
    try {
      return await result.promise;
    } finally {
      cancelled.removeEventListener('abort', cancel);
      this.#running.delete(id);
    }
  }

  stop(sparesSuspects: boolean): void {
    this.#send({ kind: 'stop', sparesSuspects });
  }

  [Symbol.dispose](): void {
    if (this.#child.connected) this.#child.disconnect();
  }

  #send(message: DriverSetup | DriverRequest): void {
    if (this.#child.connected) this.#child.send(message);
    else this.#fail('it is no longer connected');
  }

  #receive(report: DriverReport): void {
    switch (report.kind) {
      case 'load':
        [this.#admits, this.isSaturated] = [report.admits, report.isSaturated];
        break;
      case 'line':
        this.#logLine?.(report.line);
        break;
      case 'threw':
        this.#running.get(report.id)?.reject(new LabError(report.error.code, report.error.message));
        break;
      case 'ended': {
        const { failure: sent, outcome, ...run } = report.run;
        const failure = sent && new LabError(sent.code, sent.message);
        this.#running
          .get(report.id)
          ?.resolve({ ...run, outcome: { ...outcome, failure, removed: Promise.resolve() } });
      }
    }
  }

  #fail(why: string): void {
    this.#admits = false;
    const error = new LabError(
      'environment',
      `A process of the lab failed: ${why}. Check the machine's free memory.`,
    );
    for (const { reject } of this.#running.values()) reject(error);
  }
}
