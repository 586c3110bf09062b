/** The worker in which a student's code runs. It is terminated if it stops responding, and replaced on demand. */
import type { Setup, TimedAction } from '../actions.ts';
import type { Port, NodeProblem, LiveRequest, LiveResponse } from './progress.ts';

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

export interface WorkerOutcome extends Pick<LiveResponse, 'progress'> {
  readonly failure?: Omit<NodeProblem, 'atNs'>;
}

export class NodeWorker {
  /** Whether the worker is running, and has loaded some code. */
  hasCode = false;
  #node: OwnNode;
  readonly #limitsMs: typeof defaultLimitsMs;
  #worker: Terminable | undefined;
  #settle: ((outcome: WorkerOutcome, isUsable?: boolean) => void) | undefined;

  constructor(node: OwnNode, limitsMs = defaultLimitsMs) {
    this.#node = node;
    this.#limitsMs = limitsMs;
  }

  /** Replaces the code of later experiments, unless it fails. */
  async load(code: unknown): Promise<WorkerOutcome> {
    this.#worker ??= this.#start();
    const outcome = await this.ask({ kind: 'load', code, passedStep: this.#node.passedStep });
    if (outcome.failure === undefined) [this.#node, this.hasCode] = [{ ...this.#node, code }, true];
    return outcome;
  }

  /** Replaces the worker's experiment. */
  async open(setup: Setup, acts: readonly TimedAction[]): Promise<WorkerOutcome> {
    if (!this.hasCode) {
      const { failure } = await this.load(this.#node.code);
      if (failure !== undefined) return { failure };
    }
    return this.ask({ kind: 'open', setup, acts });
  }

  /** Only one request may be open at a time. A failure terminates the worker, unless that says that it is usable. */
  ask(request: LiveRequest): Promise<WorkerOutcome> {
    const [limitMs, failure] =
      request.kind === 'load' ? [this.#limitsMs.load, notLoaded] : [this.#limitsMs.run, stuck];
    return new Promise((resolve) => {
      let waitedMs = 0;
      const timer = setInterval(() => {
        waitedMs += intervalMs;
        if (waitedMs >= limitMs) this.#settle?.({ failure });
      }, intervalMs);
      this.#settle = (outcome, isUsable = false) => {
        this.#settle = undefined;
        clearInterval(timer);
        if (outcome.failure !== undefined && !isUsable) this.terminate();
        resolve(outcome);
      };
      this.#worker?.postMessage(request);
    });
  }

  terminate(): void {
    this.#worker?.terminate();
    [this.#worker, this.hasCode] = [undefined, false];
  }

  #start(): Terminable {
    const worker = this.#node.startWorker();
    const settle = ({ error, isUsable, ...response }: LiveResponse): void => {
      if (this.#worker === worker)
        this.#settle?.(error === undefined ? response : { failure: { kind: 'stopped', ...error } }, isUsable);
    };
    worker.addEventListener('message', (event) => settle((event as { readonly data: LiveResponse }).data));
    worker.addEventListener('error', ({ message }: { readonly message?: string }) =>
      settle({ error: { message: message ?? notLoaded.message } }),
    );
    return worker;
  }
}
