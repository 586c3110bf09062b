import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { CertainViolation } from '../../../formats/history/history.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { LiveCheck } from '../../../run/live-check.ts';
import { siblingModule, threadArguments } from '../../../support/sibling-module.ts';

/** Copying this many events and messages blocks the event loop for a few milliseconds. */
const batchSize = 500;

/**
 * Checks a real run on a worker thread, because a stall of the lab's event loop would distort the history. If the
 * thread fails, for example for lack of memory, the run continues. The verdict does not depend on it.
 */
export class CheckThread implements Disposable {
  readonly #plan: Plan;
  #worker: Worker | undefined;
  #hasExited = false;
  #respond: ((violation: CertainViolation | undefined) => void) | undefined;

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  readonly check: LiveCheck = async ({ events, messages }) => {
    const worker = (this.#worker ??= this.#start());
    for (let from = 0; from < Math.max(events.length, messages.length); from += batchSize) {
      const to = from + batchSize;
      worker.postMessage({ events: events.slice(from, to), messages: messages.slice(from, to) });
      await nextTurn();
    }
    if (this.#hasExited) return undefined;
    worker.postMessage('check');
    return new Promise((resolve) => (this.#respond = resolve));
  };

  [Symbol.dispose](): void {
    void this.#worker?.terminate();
  }

  #start(): Worker {
    const file = siblingModule(import.meta.url, 'main');
    return new Worker(file, { execArgv: threadArguments(file), workerData: this.#plan })
      .on('message', (violation: CertainViolation | undefined) => this.#respond?.(violation))
      .on('error', (error) => process.emitWarning(`The run is checked only at its end: ${String(error)}`))
      .on('exit', () => {
        this.#hasExited = true;
        this.#respond?.(undefined);
      });
  }
}
