/**
 * Runs named checks: API checks, test cases and reproducers, in real and in virtual time. The kinds differ only in
 * their fixture, which has the nodes and runs one check on them.
 */
import type { CheckResult } from '../../check/check-result.ts';
import { countOf } from '../../support/count-of.ts';
import type { StageContext } from '../stage.ts';
import { isNewFailure, type CheckKind, type Named } from './check-kind.ts';

/** Checks that run on the same nodes, under the same conditions. */
export interface Batch<Check, Result> {
  /** In the order in which they start. A result of an earlier batch is dropped, unless it is a failure. */
  readonly checks: readonly Check[];
  /** How many checks run at a time. By default, one. */
  readonly lanes?: number;
  /** Set if the checks are so cheap that a failure does not end the batch. */
  readonly runsToEnd?: true;
  /** Precedes the progress: why the checks are repeated. */
  readonly note?: string | undefined;
  /**
   * Must end soon after the fixture's signal aborts. Resolves with undefined if the check has no final result, for
   * example because the machine may have spoiled it. The check then stays open for a later batch.
   * @param suspect takes a failure that is yet to be confirmed. If that would end the run, it returns true, and no
   * other check starts before this one has ended.
   */
  run(check: Check, suspect: (failure: Result) => boolean): Promise<Result | undefined>;
}

/**
 * Yields batches, each after the previous one has run, and releases their nodes when it ends.
 * @param open returns the checks that have no final result yet
 * @param signal aborts if the run ends early
 */
export type Fixture<Check, Result> = (
  open: () => readonly Check[],
  signal: AbortSignal,
) => AsyncIterable<Batch<Check, Result>> | Iterable<Batch<Check, Result>>;

export interface RunOptions<Result> extends Pick<StageContext, 'expected' | 'stopsAtFailure' | 'onProgress'> {
  readonly signal?: AbortSignal | undefined;
  /** Receives each result as soon as it is final. */
  readonly onResult?: ((result: Result) => void) | undefined;
}

/** Resolves with the final results, in the order of `checks`. A run that is aborted or stops at a failure has fewer. */
export async function runChecks<Check extends Named, Result extends CheckResult>(
  kind: CheckKind<NoInfer<Result>>,
  checks: readonly Check[],
  fixture: Fixture<Check, Result>,
  { signal: caller, expected, stopsAtFailure, onProgress, onResult }: RunOptions<Result> = {},
): Promise<Result[]> {
  const final = new Map<Check, Result>();
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, caller ?? ended.signal]);
  const endsRun = (result: Result): boolean =>
    stopsAtFailure === true && isNewFailure(kind, expected, result);
  const open = (): Check[] => checks.filter((check) => !final.has(check));

  for await (const batch of fixture(open, signal)) {
    await runBatch(batch);
    if (signal.aborted || final.values().some(endsRun)) break;
  }
  return checks.flatMap((check) => final.get(check) ?? []);

  async function runBatch(batch: Batch<Check, Result>): Promise<void> {
    const { lanes = 1, note = '' } = batch;
    const left = [...batch.checks];
    for (const check of left) if (final.get(check)?.outcome !== 'failed') final.delete(check);
    /** One promise for each check whose failure is being confirmed. */
    const suspicions = new Set<Promise<undefined>>();
    const showProgress = (now = ''): void =>
      onProgress?.(`${note}${final.size} of ${countOf(checks.length, kind.noun)}${now}`);

    const settle = (check: Check, result: Result): void => {
      final.set(check, result);
      onResult?.(result);
      showProgress();
      if (endsRun(result) && !batch.runsToEnd) ended.abort();
    };

    const runLane = async (): Promise<void> => {
      for (;;) {
        while (suspicions.size > 0) await Promise.all(suspicions);
        const check = left.shift();
        if (check === undefined || isOver()) return;
        if (lanes === 1) showProgress(`; now ${check.name}`);
        const confirmed = Promise.withResolvers<undefined>();
        const suspect = (failure: Result): boolean => {
          if (endsRun(failure)) suspicions.add(confirmed.promise);
          return endsRun(failure);
        };
        try {
          const result = await batch.run(check, suspect);
          if (result !== undefined && !isOver() && !final.has(check)) settle(check, result);
        } catch (error) {
          // An aborted check may fail in any way, because its nodes are killed.
          if (isOver()) return;
          ended.abort();
          throw error;
        } finally {
          suspicions.delete(confirmed.promise);
          confirmed.resolve(undefined);
        }
      }
    };

    const ends = await Promise.allSettled(Array.from({ length: lanes }, runLane));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  function isOver(): boolean {
    return signal.aborted;
  }
}
