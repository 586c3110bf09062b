/** The loop of every search: it runs tasks in several lanes at once, within budgets of time and work. */

export interface Slot {
  /** From 0. No two runs have the same lane at the same time. */
  readonly lane: number;
  readonly leftMs: number;
  /** Aborts when the caller has left the loop, and no longer needs the result. */
  readonly cancelled: AbortSignal;
}

/**
 * How many tasks run at once. A function says whether one more may start. It is asked at short intervals, so that it
 * sees the effect of each start, and one task always runs.
 */
export type Lanes = number | (() => boolean);

export interface LoopOptions<Result> {
  /** By default, one. */
  readonly lanes?: Lanes | undefined;
  /** No task starts after it has aborted. */
  readonly signal?: AbortSignal | undefined;
  /** No task starts after this time. */
  readonly ms?: number;
  /** This many tasks start even if the time is up, unless they take too much work. */
  readonly runsMin?: number;
  /** The result that spends this much work is the last. Unlike time, work is the same on every machine. */
  readonly workMax?: number | undefined;
  readonly workOf?: (result: Result) => number;
  /** By default, results come in the order of their tasks, so that the number of lanes never changes an outcome. */
  readonly order?: 'tasks' | 'completion' | undefined;
}

/** After this much work, a search no longer overruns its time to reach `runsMin`. */
const overtimeWorkMax = 2e9;
/** Spreads the starts, so that the load of one can show before the next. A run takes seconds. */
const admissionIntervalMs = 100;

/** Returns tasks that are chosen one at a time. After `next` had none, the result of a running task may bring more. */
export function whileAvailable<Task>(next: () => Task | undefined): Iterable<Task> {
  return {
    [Symbol.iterator]: () => ({
      next() {
        const value = next();
        return value === undefined ? { done: true, value } : { value };
      },
    }),
  };
}

/**
 * Yields the result of each task, or throws its error in its place. A task is taken only when a lane is free and the
 * caller has handled all results that are due. However the loop ends, it waits for the runs that have started.
 */
export async function* searchLoop<Task, Result>(
  tasks: Iterable<Task>,
  run: (task: Task, slot: Slot) => Promise<Result>,
  options: LoopOptions<Result> = {},
): AsyncGenerator<Result> {
  const { lanes = 1, signal, ms = Infinity, runsMin = 0, workMax = Infinity, workOf, order } = options;
  const endMs = performance.now() + ms;
  const left = tasks[Symbol.iterator]();
  const idle = Array.from({ length: typeof lanes === 'number' ? lanes : 0 }, (_, lane) => lane);
  const running = new Map<Promise<void>, AbortController>();
  /** The runs that have ended, by their position in the output. */
  const settled = new Map<number, Promise<Result>>();
  let [started, ended, yielded, work] = [0, 0, 0, 0];

  function startIn(lane: number): void {
    const leftMs = endMs - performance.now();
    const hasTime = leftMs > 0 || (started < runsMin && work < overtimeWorkMax);
    if (!hasTime || signal?.aborted === true) return;
    const task = left.next();
    if (task.done === true) return;
    const position = started;
    started += 1;
    const cancel = new AbortController();
    const result = run(task.value, { lane, leftMs: Math.round(leftMs), cancelled: cancel.signal });
    const end: Promise<void> = Promise.allSettled([result]).then(([{ status }]) => {
      settled.set(order === 'completion' ? ended : position, result);
      ended += 1;
      running.delete(end);
      if (status === 'fulfilled') idle.push(lane);
    });
    running.set(end, cancel);
  }

  async function fillLanes(): Promise<void> {
    for (const lane of idle.splice(0)) startIn(lane);
    if (running.size > 0) await Promise.race(running.keys());
  }

  async function admitOne(admits: () => boolean): Promise<void> {
    if (admits() || running.size === 0) startIn(idle.pop() ?? started);
    if (running.size > 0) await new Promise((resolve) => setTimeout(resolve, admissionIntervalMs));
  }

  try {
    while (work < workMax) {
      const due = settled.get(yielded);
      if (due === undefined) {
        await (typeof lanes === 'number' ? fillLanes() : admitOne(lanes));
        if (running.size === 0 && !settled.has(yielded)) return;
        continue;
      }
      settled.delete(yielded);
      yielded += 1;
      const result = await due;
      work += workOf?.(result) ?? 0;
      yield result;
    }
  } finally {
    for (const cancel of running.values()) cancel.abort();
    await Promise.all(running.keys());
  }
}
