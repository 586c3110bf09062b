/** Finds operations by lane and time, by outcome and time, and by history line. */

export function indexOperations(operations, lanes) {
  const placesByLane = Array.from({ length: lanes }, () => []);
  const endsByOutcome = [[], [], []];
  operations.lane.forEach((lane, at) => {
    placesByLane[lane].push(at);
    endsByOutcome[operations.outcome[at]].push(operations.to[at]);
  });
  const byLane = placesByLane.map((places) => Int32Array.from(places));
  const ends = endsByOutcome.map((times) => Float64Array.from(times).sort());
  const endedBefore = (outcome, us) => firstPlace(ends[outcome], (end) => end >= us);

  return {
    /** The operations of a lane never overlap, so that their ends are in order too. */
    inLane(lane, fromUs, toUs) {
      const places = byLane[lane];
      return places.subarray(
        firstPlace(places, (at) => operations.to[at] >= fromUs),
        firstPlace(places, (at) => operations.from[at] > toUs),
      );
    },
    /** Divides a time into equal parts, and counts the operations that ended in each with this outcome. */
    endsIn(outcome, fromUs, toUs, parts) {
      const counts = new Float64Array(parts);
      let before = endedBefore(outcome, fromUs);
      for (let part = 0; part < parts; part += 1) {
        // Operations that end with the run belong to its last part.
        const until = part === parts - 1 ? toUs + 1 : fromUs + ((part + 1) / parts) * (toUs - fromUs);
        const through = endedBefore(outcome, until);
        counts[part] = through - before;
        before = through;
      }
      return counts;
    },
    /** The operations that began or ended with one of these lines of the history. */
    withLines(lines) {
      return operations.line.flatMap((line, at) =>
        lines.has(line) || lines.has(operations.endLine[at]) ? [at] : [],
      );
    },
    /** The operation of the lane nearest to `us`, at most `slackUs` away. */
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

/** The place of the first item for which it holds; it must hold for all that follow. */
function firstPlace(items, holds) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(items[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}
