/**
 * Indexes the client operations for fast lookup: by timeline row (lane) and time, by outcome and time, and by
 * line number in the history file.
 */

export function indexOperations(operations, lanes) {
  const indexesByLane = Array.from({ length: lanes }, () => []);
  const endsByOutcome = [[], [], []];
  operations.lane.forEach((lane, at) => {
    indexesByLane[lane].push(at);
    endsByOutcome[operations.outcome[at]].push(operations.to[at]);
  });
  const byLane = indexesByLane.map((indexes) => Int32Array.from(indexes));
  const ends = endsByOutcome.map((times) => Float64Array.from(times).sort());
  const endedBefore = (outcome, us) => firstIndex(ends[outcome], (end) => end >= us);

  return {
    /**
     * Returns the indexes of the operations in one lane that overlap a time range. Operations in a lane never
     * overlap each other, so both their start and end times can be found by binary search.
     */
    inLane(lane, fromUs, toUs) {
      const indexes = byLane[lane];
      return indexes.subarray(
        firstIndex(indexes, (at) => operations.to[at] >= fromUs),
        firstIndex(indexes, (at) => operations.from[at] > toUs),
      );
    },
    /**
     * Divides a time range into `parts` equal buckets. Returns, for each bucket, how many operations ended in
     * it with the given outcome.
     */
    endsIn(outcome, fromUs, toUs, parts) {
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
    withLines(lines) {
      return operations.line.flatMap((line, at) =>
        lines.has(line) || lines.has(operations.endLine[at]) ? [at] : [],
      );
    },
    /** Returns the lane's operation that is nearest to `us`, if it is at most `slackUs` away. */
    nearest(lane, us, slackUs) {
      let best;
      for (const at of this.inLane(lane, us - slackUs, us + slackUs)) {
        const distance = Math.max(0, operations.from[at] - us, us - operations.to[at]);
        if (best === undefined || distance < best.distance) best = { at, distance };
      }
      return best?.at;
    },
  };
}

/**
 * Returns the index of the first item that satisfies `predicate`, by binary search. The items must be ordered
 * so that all items after that one satisfy `predicate` too.
 */
function firstIndex(items, predicate) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(items[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}
