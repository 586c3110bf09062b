/**
 * Detects fake timers. The lab and its libraries share the test's globals, and need real time to measure and to time
 * out real processes. With fake timers a run would hang, or blame the node. They need neither `Date` nor `fetch` to be
 * real.
 */
import { syncBuiltinESMExports } from 'node:module';
import * as timers from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';
import { usage, type LabError } from '../support/lab-error.ts';

const pollIntervalMs = 50;
/** Work that has used a fake timer may never end, so it is awaited only this long. */
const stuckAfterMs = 5_000;

/** The functions that must be real. Where a probe is possible, it lets a spy pass that only records calls. */
const probes: Readonly<Record<string, (() => boolean) | undefined>> = {
  setTimeout: () => startsTimer(() => setTimeout(ignore, 1_000), clearTimeout),
  setInterval: () => startsTimer(() => setInterval(ignore, 1_000), clearInterval),
  setImmediate: () => startsTimer(() => setImmediate(ignore), clearImmediate),
  clearTimeout: undefined,
  clearInterval: undefined,
  clearImmediate: undefined,
  queueMicrotask: undefined,
  'AbortSignal.timeout': undefined,
  'process.nextTick': undefined,
  performance: undefined,
  'performance.now': () => keepsTime(() => performance.now()),
  'process.hrtime': undefined,
  'process.hrtime.bigint': () => keepsTime(() => Number(process.hrtime.bigint()) / 1e6),
};
const names = Object.keys(probes);

/** The values of `names` when they were last found to be real. */
let real = new Map<string, unknown>();

/** @throws LabError `usage` if the test runner has replaced a timer or a clock */
export function requireRealTimers(): void {
  const error = fakeTimersError();
  if (error !== undefined) throw error;
}

function fakeTimersError(): LabError | undefined {
  const changed = names.filter((name) => valueOf(name) !== real.get(name));
  if (changed.length === 0) return undefined;
  // The library behind the fake timers of Jest, Vitest and Sinon marks its functions with `clock`.
  const fakes = changed.filter((name) => 'clock' in Object(valueOf(name)) || probes[name]?.() === false);
  // A module that was first imported under fake timers keeps exporting them, until it is told to look again.
  if (fakes.length === 0 && !isSleepReal()) {
    syncBuiltinESMExports();
    if (!isSleepReal()) fakes.push('node:timers/promises');
  }
  if (fakes.length > 0)
    return usage(
      `Fake timers or mocks have replaced ${fakes.join(', ')}. The lab runs real nodes, so it needs real timers until the cluster has stopped. ` +
        'Call jest.useRealTimers(), vi.useRealTimers() or mock.timers.reset() first, or restore the mock. ' +
        'If the test does not install them, a set-up file or the configuration does.',
    );
  real = new Map(names.map((name) => [name, valueOf(name)]));
  return undefined;
}

const watchers = new Set<(error: LabError) => void>();
let poller: NodeJS.Timeout | undefined;

/** Calls `onFake` once if fake timers are installed before the result is disposed of. */
export function watchTimers(onFake: (error: LabError) => void): Disposable {
  watchers.add(onFake);
  poller ??= timers.setInterval(checkTimers, pollIntervalMs).unref();
  return {
    [Symbol.dispose]() {
      watchers.delete(onFake);
      if (watchers.size > 0) return;
      timers.clearInterval(poller);
      poller = undefined;
    },
  };
}

/** Tells the watchers about fake timers now, instead of at the next poll. */
export function checkTimers(): void {
  const error = watchers.size > 0 ? fakeTimersError() : undefined;
  if (error === undefined) return;
  for (const onFake of watchers) onFake(error);
  watchers.clear();
}

/** Lets work that has been told to stop end with real timers. Its result is ignored. */
export async function endWithRealTimers(work: () => Promise<unknown>): Promise<void> {
  using _ = withRealTimers();
  const stuck = Promise.withResolvers<undefined>();
  const timer = timers.setTimeout(() => stuck.resolve(undefined), stuckAfterMs);
  await Promise.race([Promise.allSettled([work()]), stuck.promise]);
  timers.clearTimeout(timer);
}

let borrowers = 0;
let suspended: { readonly name: string; readonly fake: unknown; readonly standIn: unknown }[] = [];

/** Puts the real timers back until the result is disposed of. */
function withRealTimers(): Disposable {
  borrowers += 1;
  for (const [name, value] of fakeTimersError() === undefined ? [] : real) {
    if (valueOf(name) === value) continue;
    // A proxy, unlike the function itself, lets us notice if the test removes its fakes in the meantime.
    const standIn = typeof value === 'function' ? new Proxy(value, {}) : value;
    suspended.unshift({ name, fake: valueOf(name), standIn });
    Reflect.set(...slotOf(name), standIn);
  }
  return {
    [Symbol.dispose]() {
      if (--borrowers > 0) return;
      if (suspended.every(({ name, standIn }) => valueOf(name) === standIn))
        for (const { name, fake } of suspended) Reflect.set(...slotOf(name), fake);
      suspended = [];
    },
  };
}

function slotOf(name: string): [owner: object, key: string] {
  const dot = name.lastIndexOf('.');
  return [dot === -1 ? globalThis : (Object(valueOf(name.slice(0, dot))) as object), name.slice(dot + 1)];
}

function valueOf(name: string): unknown {
  return Reflect.get(...slotOf(name));
}

function ignore(): undefined {
  return undefined;
}

/** Only a real timer becomes a resource of the event loop. */
function startsTimer<Timer>(start: () => Timer, clear: (timer: Timer) => void): boolean {
  const before = process.getActiveResourcesInfo().length;
  const timer = start();
  const isActive = process.getActiveResourcesInfo().length > before;
  clear(timer);
  return isActive;
}

function isSleepReal(): boolean {
  const over = new AbortController();
  return startsTimer(
    () => void Promise.resolve(sleep(1_000, undefined, { signal: over.signal })).catch(ignore),
    () => over.abort(),
  );
}

/** The rounding error of a difference between two clock readings. */
const toleranceMs = 0.002;
const spinsMax = 10_000;

/** Times a moment with `nowMs`, and compares the result with the process's uptime, which no fake timers replace. */
function keepsTime(nowMs: () => number): boolean {
  const uptimeMs = (): number => process.uptime() * 1_000;
  const [before, start, afterStart] = [uptimeMs(), nowMs(), uptimeMs()];
  let beforeEnd = afterStart;
  for (let spins = 0; spins < spinsMax && beforeEnd - afterStart < 5 * toleranceMs; spins++)
    beforeEnd = uptimeMs();
  const [elapsed, after] = [nowMs() - start, uptimeMs()];
  return elapsed >= beforeEnd - afterStart - toleranceMs && elapsed <= after - before + toleranceMs;
}
