/** Prints how long a command will take, and again whenever that has changed by much. */
import type { Estimate } from '../stages/stage-reports.ts';
import { describeTime } from '../support/describe-time.ts';

/** A revision differs by at least this share, and comes this long after the previous line. */
const revision = { shareMin: 0.2, afterMs: 45_000 };

/** @param nowMs the time since the start of the command */
export function estimatePrinter(
  print: (line: string) => void,
  nowMs = (): number => performance.now(),
): { readonly estimates: readonly Estimate[]; readonly onEstimate: (leftMs: number) => void } {
  const estimates: Estimate[] = [];
  function onEstimate(leftMs: number): void {
    const [atMs, last] = [Math.round(nowMs()), estimates.at(-1)];
    const totalMs = Math.round(atMs + leftMs);
    const isNews =
      last === undefined ||
      (atMs - last.atMs >= revision.afterMs &&
        Math.abs(totalMs - last.totalMs) >= revision.shareMin * last.totalMs);
    if (!isNews) return;
    estimates.push({ atMs, totalMs });
    print(
      `${last === undefined ? 'Estimate' : 'New estimate'}: about ${describeTime(totalMs)} in all, ${describeTime(leftMs)} from now.`,
    );
  }
  return { estimates, onEstimate };
}
