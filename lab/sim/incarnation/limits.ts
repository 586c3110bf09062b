/**
 * The limits that end a run of course code. Work is counted in the calls and backward jumps of the WebAssembly
 * code, both called jumps here, so that a limit is reached at the same moment on every machine. A typical
 * cluster needs a million jumps per virtual second.
 */
import type { ExceededLimit } from './program-run.ts';

export const memoryMebibytesMax = 256;
/** The most work that a node may do while no virtual time passes. */
const stepWorkMax = 2e8;

/** These budgets are for a whole cluster, and grow with each virtual second. */
const budgets = {
  work: { initial: 5e8, perSecond: 5e7 },
  requests: { initial: 10_000, perSecond: 500 },
  /** A last resort against code that does much in few jumps. It is several times the CPU time that the work takes. */
  cpuMs: { initial: 120_000, perSecond: 10_000 },
};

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

/** What the nodes of one cluster have used. The methods throw `LimitExceeded`. */
export class Usage {
  readonly #nowNs: () => number;
  readonly #used = { work: 0, requests: 0, cpuMs: 0 };
  #stepWork = 0;
  #measuredMs = 0;

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  beginStep(): void {
    this.#stepWork = 0;
  }

  addWork(jumps: number): void {
    // Only the time between two calls within one step is measured, because other clusters run between steps.
    const { user, system } = process.threadCpuUsage();
    const nowMs = (user + system) / 1_000;
    const elapsedMs = this.#stepWork === 0 ? 0 : nowMs - this.#measuredMs;
    this.#measuredMs = nowMs;
    this.#stepWork += jumps;
    if (this.#stepWork > stepWorkMax)
      throw new LimitExceeded(
        'step-work',
        `executed more than ${count(stepWorkMax)} jumps without blocking, as in an endless loop`,
      );
    if (this.#exceeds('work', jumps))
      throw new LimitExceeded('run-work', `exceeded the cluster's budget of ${describe('work', 'jumps')}`);
    if (this.#exceeds('cpuMs', elapsedMs))
      throw new LimitExceeded(
        'wall-clock',
        `exceeded the cluster's budget of ${describe('cpuMs', 'ms of CPU time')}`,
      );
  }

  addRequest(bytes: number): void {
    if (this.#exceeds('requests', Math.ceil(bytes / bytesPerRequest)))
      throw new LimitExceeded(
        'messages',
        `exceeded the cluster's budget of ${describe('requests', 'requests')}, as in a retry loop without a pause`,
      );
  }

  #exceeds(name: keyof typeof budgets, amount: number): boolean {
    const { initial, perSecond } = budgets[name];
    this.#used[name] += amount;
    return this.#used[name] > initial + (perSecond * this.#nowNs()) / 1e9;
  }
}

const count = (number: number): string => number.toLocaleString('en-US');

function describe(name: keyof typeof budgets, unit: string): string {
  return `${count(budgets[name].initial)} ${unit} plus ${count(budgets[name].perSecond)} per virtual second`;
}
