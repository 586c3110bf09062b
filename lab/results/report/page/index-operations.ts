/**
 * Indexes the client operations for fast lookup: by timeline row (lane) and time, by outcome and time, and by
 * line number in the history file.
 */
import { firstIndex } from '../../../support/first-index.ts';
import type { OperationColumns } from './unpack.ts';

export type OperationIndex = ReturnType<typeof indexOperations>;

export function indexOperations(operations: OperationColumns, lanes: number) {
  const indexesByLane = Array.from({ length: lanes }, (): number[] => []);
  const endsByOutcome: number[][] = [[], [], []];
  operations.lane.forEach((lane, at) => {
    indexesByLane[lane]?.push(at);
    endsByOutcome[operations.outcome[at] ?? 0]?.push(operations.to[at] ?? 0);
  });
  const byLane = indexesByLane.map((indexes) => Int32Array.from(indexes));
  const ends = endsByOutcome.map((times) => Float64Array.from(times).sort());
  const endedBefore = (outcome: number, us: number): number =>
    firstIndex(ends[outcome] ?? [], (end) => end >= us);

  return {
    /**
     * Returns the indexes of the operations in one lane that overlap a time range. Operations in a lane never
     * overlap each other, so both their start and end times can be found by binary search.
     */
    inLane(lane: number, fromUs: number, toUs: number): Int32Array {
      const indexes = byLane[lane] ?? new Int32Array();
      return indexes.subarray(
        firstIndex(indexes, (at) => (operations.to[at] ?? 0) >= fromUs),
        firstIndex(indexes, (at) => (operations.from[at] ?? 0) > toUs),
      );
    },
    /**
     * Divides a time range into `parts` equal buckets. Returns, for each bucket, how many operations ended in
     * it with the given outcome.
     */
    endsIn(outcome: number, fromUs: number, toUs: number, parts: number): Float64Array {
      const counts = new Float64Array(parts);
      let before = endedBefore(outcome, fromUs);
      for (let part = 0; part < parts; part += 1) {
        // The last bucket also includes operations that end exactly at `toUs`.
        const until = part === parts - 1 ? toUs + 1 : fromUs + ((part + 1) / parts) * (toUs - fromUs);
        const through = endedBefore(outcome, until);
        counts[part] = through - before;
        before = through;
      }
      return counts;
    },
    /**
     * Returns the indexes of the operations that were invoked or completed on one of these lines of the
     * history file.
     */
    withLines(lines: ReadonlySet<number>): number[] {
      return operations.line.flatMap((line, at) =>
        lines.has(line) || lines.has(operations.endLine[at] ?? -1) ? [at] : [],
      );
    },
    /** Returns the lane's operation that is nearest to `us`, if it is at most `slackUs` away. */
    nearest(lane: number, us: number, slackUs: number): number | undefined {
      let best: { at: number; distance: number } | undefined;
      for (const at of this.inLane(lane, us - slackUs, us + slackUs)) {
        const distance = Math.max(0, (operations.from[at] ?? 0) - us, us - (operations.to[at] ?? 0));
        if (best === undefined || distance < best.distance) best = { at, distance };
      }
      return best?.at;
    },
  };
}
