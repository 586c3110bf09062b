/**
 * Watches the timeout of the running test, if the test runner reveals it. A run takes longer than Jest's default
 * timeout of five seconds, and Jest's own timeout message would not explain that. So the run is aborted shortly
 * before the timeout, with an error that states which timeout to set.
 */
import { clearTimeout, setTimeout } from 'node:timers';
import { LabError, usage } from '../support/lab-error.ts';
import { watchTimers } from './real-timers.ts';
import { runningTest, type TestTime } from './running-test.ts';

/**
 * The time that a run needs in addition to its workload, on an idle machine: startup, recovery and final
 * reads.
 */
const overheadMs = 5_000;
/**
 * A run is aborted shortly before Jest's timeout, to leave time for removing the cluster. The margin is a
 * fifth of the timeout, but at most this value.
 */
const removalMsMax = 2_000;
/**
 * The error message suggests a Jest timeout of the workload's duration plus this margin. The margin is enough
 * even if the cluster never recovers.
 */
const suggestedMarginMs = 60_000;

/** @throws LabError `usage` if the test would time out before its workload ends */
export function requireTime(workMs: number): void {
  const time = runningTest().time;
  if (time !== undefined && time.leftMs < workMs + overheadMs)
    throw tooShort(
      time,
      `${workMs > 0 ? `its workload runs for ${workMs / 1_000} s, and ` : ''}a run needs several seconds to start and stop`,
      workMs,
    );
}

/** Returns a signal that aborts with a `LabError` shortly before the test times out, or if it installs fake timers. */
export function outOfTime(): Disposable & {
  readonly signal: AbortSignal;
  /** Rejects if the test is about to time out. */
  readonly expired: Promise<never>;
} {
  const controller = new AbortController();
  const { promise: expired, reject } = Promise.withResolvers<never>();
  // Avoid an unhandled rejection if no caller is awaiting `expired`.
  expired.catch(() => undefined);
  const expire = (time: TestTime): void => {
    const error = tooShort(time, 'its run had not finished by then', 0);
    controller.abort(error);
    reject(error);
  };
  const time = runningTest().time;
  const reserveMs = Math.min(removalMsMax, (time?.limitMs ?? 0) / 5);
  const timer = time && setTimeout(expire, Math.max(0, time.leftMs - reserveMs), time).unref();
  const watch = watchTimers((error) => controller.abort(error));
  return {
    signal: controller.signal,
    expired,
    [Symbol.dispose]() {
      clearTimeout(timer);
      watch[Symbol.dispose]();
    },
  };
}

function tooShort({ limitMs }: TestTime, why: string, workMs: number): LabError {
  const proposed = Math.ceil((workMs + suggestedMarginMs) / 1_000) * 1_000;
  return usage(
    `The Jest timeout of this test is ${limitMs / 1_000} s, but ${why}. ` +
      `Raise it with test(name, fn, ${proposed}), or testTimeout: ${proposed} in the Jest configuration.`,
  );
}
