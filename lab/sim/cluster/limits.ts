/**
 * The limits that end a simulated test. Work is counted, never timed, so that a limit is reached at the same moment
 * on every machine. For course code, its unit is one call or backward jump of the WebAssembly code, and a typical
 * cluster needs two million per virtual second. A guest is charged for its events and effects, and needs a third of that.
 */
import type { ExceededLimit } from '../../formats/recording/program-run.ts';

/** Far more than the log of a test needs, and little enough that the nodes of several clusters fit into a laptop. */
export const memoryMebibytesMax = 256;
/** The simulator's own effort, in units of work. Each byte of a frame adds one. */
export const workOf = { start: 500_000, step: 1_000, request: 15_000, frame: 200 };
/** The most work that a node may do while no virtual time passes. */
const stepWorkMax = 3e8;

/** These limits are for a whole cluster, and grow with each virtual second. */
const courseLimits = {
  work: { initial: 4e8, perSecond: 3e7 },
  requests: { initial: 10_000, perSecond: 500 },
};

/** A unit of a guest's work takes longer, because its own instructions are not counted. */
export const guestLimits = { ...courseLimits, work: { initial: 1e8, perSecond: 1e7 } };
export type UsageLimits = typeof courseLimits;

/** A longer request counts as several, because the capture keeps its entries. */
const bytesPerRequest = 8_192;

/** Thrown through a node's code to stop it. */
export class LimitExceeded extends Error {
  override readonly name = 'LimitExceeded';
  readonly kind: ExceededLimit['kind'];

  /** @param message what the node did, as the predicate of a sentence */
  constructor(kind: ExceededLimit['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

export const outOfMemory = (): LimitExceeded =>
  new LimitExceeded('memory', `needed more than ${memoryMebibytesMax} MiB of memory`);

/** The work that several clusters may do together. A node that exceeds it is stopped. */
export interface WorkBudget {
  readonly max: number;
  spent: number;
}

/** What the nodes of one cluster have used. The methods throw `LimitExceeded`. */
export class Usage {
  readonly #nowNs: () => number;
  readonly #budget: WorkBudget;
  readonly #limits: UsageLimits;
  readonly #used = { work: 0, requests: 0 };
  #stepWork = 0;

  constructor(nowNs: () => number, budget: WorkBudget = { max: Infinity, spent: 0 }, limits = courseLimits) {
    this.#limits = limits;
    this.#nowNs = nowNs;
    this.#budget = budget;
  }

  get work(): number {
    return this.#used.work;
  }

  beginStep(): void {
    this.#stepWork = 0;
    this.addWork(workOf.step);
  }

  addWork(work: number): void {
    this.#stepWork += work;
    this.#budget.spent += work;
    if (this.#exceeds('work', work))
      throw new LimitExceeded(
        'run-work',
        `exceeded the cluster's budget of ${describe(this.#limits.work, 'units of work')}`,
      );
    if (this.#stepWork > stepWorkMax)
      throw new LimitExceeded('step-work', `did more than ${describeWork(stepWorkMax)} without blocking`);
    if (this.#budget.spent > this.#budget.max)
      throw new LimitExceeded('run-work', `exceeded the test's budget of ${describeWork(this.#budget.max)}`);
  }

  addRequest(bytes: number): void {
    if (this.#exceeds('requests', Math.ceil(bytes / bytesPerRequest)))
      throw new LimitExceeded(
        'messages',
        `exceeded the cluster's budget of ${describe(this.#limits.requests, 'requests')}, as in a retry loop without a pause`,
      );
  }

  #exceeds(name: keyof UsageLimits, amount: number): boolean {
    const { initial, perSecond } = this.#limits[name];
    this.#used[name] += amount;
    return this.#used[name] > initial + (perSecond * this.#nowNs()) / 1e9;
  }
}

const count = (number: number): string => number.toLocaleString('en-US');

export const describeWork = (work: number): string => `${count(work)} units of work`;

function describe({ initial, perSecond }: UsageLimits['work'], unit: string): string {
  return `${count(initial)} ${unit} plus ${count(perSecond)} per virtual second`;
}

/** A lock counts as deadlocked if it has been held this long without faults. A lost RPC takes less than half. */
export const deadlockNs = 5e9;
