/** A node at a moment: its state, its latest status, and its log. Pure. */
import { latestRow, firstPlace } from './rows.mjs';

/** The part of a node's lane at this moment; undefined if the node did not answer. */
export function bandAt(bands, us) {
  return bands.findLast(([, , from, to]) => us >= from && us <= to);
}

/** Its state alone if its latest status no longer holds. */
export function nodeAt(bands, statuses, us) {
  const [state] = bandAt(bands, us) ?? ['no answer'];
  return state === 'down' || state === 'no answer' ? { state } : { state, ...latestRow(statuses, us) };
}

/** The log as runs of equal terms, with the node's term and vote. Undefined before its first line. */
export function logAt({ ends, turns, snapshots, terms, commits }, us) {
  const state = latestRow(terms, us);
  if (state === undefined) return undefined;
  const runs = [];
  const latest = latestRow(ends, us);
  const before = turns.slice(
    0,
    firstPlace(turns, (turn) => turn.us > us),
  );
  for (const end of latest === undefined ? [] : [...before, latest]) {
    if (end.term === 0) cutRuns(runs, end.last);
    else if (runs.at(-1)?.term === end.term) runs.at(-1).last = end.last;
    else runs.push({ first: (runs.at(-1)?.last ?? 0) + 1, last: end.last, term: end.term });
  }
  const { term, vote } = state;
  const snapshot = latestRow(snapshots, us)?.index ?? 0;
  const commit = Math.max(snapshot, latestRow(commits, us)?.index ?? 0);
  return { term, vote, runs, last: runs.at(-1)?.last ?? 0, commit, snapshot };
}

function cutRuns(runs, last) {
  while (runs.length > 0 && runs.at(-1).first > last) runs.pop();
  if (runs.length > 0) runs.at(-1).last = last;
}
