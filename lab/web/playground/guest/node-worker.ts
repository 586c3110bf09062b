/** The worker in which a student's code runs. It is terminated if it stops responding, and replaced on demand. */
import type { Setup, TimedAction } from '../actions.ts';
import type { Port, Problem, WorkerRequest, WorkerResponse } from './progress.ts';

type Terminable = Port & { terminate(): unknown };

/** What the playground needs to run a student's node. */
export interface OwnNode {
  /** Is passed to the worker as it is. */
  readonly code: unknown;
  /** Starts a worker that calls `serveExperiments`. */
  readonly startWorker: () => Terminable;
  /** The last step of the tutorial that the student has passed. */
  readonly passedStep?: string | undefined;
}

/** Loading may include the download of an interpreter. */
const defaultLimitsMs = { load: 120_000, run: 6_000 };
/** A limit is counted in these intervals, so that a suspended computer does not exceed it. */
const intervalMs = 250;

const stuck = { kind: 'stuck', message: '' } as const;
const notLoaded = {
  kind: 'stopped',
  message: 'The simulator could not be loaded. Check your connection, and restart.',
} as const;

export interface Outcome extends Pick<WorkerResponse, 'progress'> {
  readonly failure?: Omit<Problem, 'atNs'>;
}

export class NodeWorker {
  readonly #node: OwnNode;
  readonly #limitsMs: typeof defaultLimitsMs;
  #worker: Terminable | undefined;
  #settle: ((outcome: Outcome) => void) | undefined;

  constructor(node: OwnNode, limitsMs = defaultLimitsMs) {
    this.#node = node;
    this.#limitsMs = limitsMs;
  }

  /** Replaces the worker's experiment. */
  async open(setup: Setup, acts: readonly TimedAction[]): Promise<Outcome> {
    if (this.#worker === undefined) {
      const { failure } = await this.#load();
      if (failure !== undefined) return { failure };
    }
    return this.ask({ kind: 'open', setup, acts });
  }

  /** Only one request may be open at a time. A failure terminates the worker. */
  ask(request: WorkerRequest): Promise<Outcome> {
    const [limitMs, failure] =
      request.kind === 'load' ? [this.#limitsMs.load, notLoaded] : [this.#limitsMs.run, stuck];
    return new Promise((resolve) => {
      let waitedMs = 0;
      const timer = setInterval(() => {
        waitedMs += intervalMs;
        if (waitedMs >= limitMs) this.#settle?.({ failure });
      }, intervalMs);
      this.#settle = (outcome) => {
        this.#settle = undefined;
        clearInterval(timer);
        if (outcome.failure !== undefined) this.terminate();
        resolve(outcome);
      };
      this.#worker?.postMessage(request);
    });
  }

  terminate(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
  }

  #load(): Promise<Outcome> {
    const { code, passedStep, startWorker } = this.#node;
    const worker = startWorker();
    this.#worker = worker;
    const settle = ({ error, ...response }: WorkerResponse): void => {
      if (this.#worker === worker)
        this.#settle?.(error === undefined ? response : { failure: { kind: 'stopped', ...error } });
    };
    worker.addEventListener('message', (event) => settle((event as { readonly data: WorkerResponse }).data));
    worker.addEventListener('error', ({ message }: { readonly message?: string }) =>
      settle({ error: { message: message ?? notLoaded.message } }),
    );
    return this.ask({ kind: 'load', code, passedStep });
  }
}
