/**
 * Arrows from the traces of the nodes: a vote to its candidate, entries from the leader to a follower, and
 * their acknowledgement back to the leader. The lab reads some traces a little later than others. An arrow that
 * would go back in time is drawn upright. Pure.
 */
import { firstPlace, latestRow } from './rows.mjs';

/** From the vote until the candidate leads; upright if it never does, or does already. */
export function votesIn(traces) {
  return traces.flatMap(({ terms }, from) =>
    terms.flatMap(({ us, term, vote: to }, at) => {
      const before = terms[at - 1];
      const isNew = before?.term !== term || before.vote !== to;
      if (!isNew || to < 0 || to === from) return [];
      const won = traces[to].terms.find((row) => row.term === term && row.won === 1);
      return [arrow('vote', from, us, to, won?.us, { term })];
    }),
  );
}

/** Entries that reached a follower together are one arrow, and their acknowledgement is one. */
export function deliveriesIn(traces) {
  const reigns = reignsIn(traces);
  return traces.flatMap((trace, follower) =>
    arrivalsIn(trace).flatMap((entries) => {
      const { us, last } = entries;
      const reign = reigns.get(latestRow(trace.terms, us)?.term);
      if (reign === undefined || reign.leader === follower) return [];
      // Entries of an earlier leader are sent from the election on.
      const sentUs = reign.tookUs.get(last) ?? reign.us;
      const sent = arrow('entries', reign.leader, Math.min(sentUs, us), follower, us, entries);
      const ackedUs = acknowledgedUs(trace, us, last);
      if (ackedUs === undefined) return [sent];
      const commit = reign.commits[firstPlace(reign.commits, ({ index }) => index >= last)];
      return [sent, arrow('ack', follower, ackedUs, reign.leader, commit?.us, entries)];
    }),
  );
}

/** Whether the entries of an arrow include this one. */
export function carries({ first, last, term }, entry) {
  return term === entry.term && first <= entry.index && entry.index <= last;
}

function arrow(kind, from, fromUs, to, toUs = fromUs, { first, last, term }) {
  return { kind, from, fromUs, to, toUs: Math.max(fromUs, toUs), first, last, term };
}

/** By term: its leader, and the times of its election, its appends and its commits. */
function reignsIn(traces) {
  const reigns = new Map();
  traces.forEach((trace, leader) => {
    const arrivals = arrivalsIn(trace);
    trace.terms.forEach(({ us, term, won }, at) => {
      if (won === 0) return;
      const endUs = trace.terms[at + 1]?.us ?? Infinity;
      const tookUs = new Map();
      for (const taken of arrivals)
        if (taken.term === term)
          for (let index = taken.first; index <= taken.last; index += 1) tookUs.set(index, taken.us);
      const commits = trace.commits.filter((row) => row.us >= us && row.us < endUs);
      reigns.set(term, { leader, us, tookUs, commits });
    });
  });
  return reigns;
}

/** The time at which the node acknowledged everything up to there to the leader of that time, or undefined. */
function acknowledgedUs({ terms, acks }, us, last) {
  const termEndUs = terms[firstPlace(terms, (row) => row.us > us)]?.us ?? Infinity;
  for (let at = firstPlace(acks, (row) => row.us >= us); acks[at]?.us <= termEndUs; at += 1)
    if (acks[at].index >= last) return acks[at].us;
  return undefined;
}

/** Runs of new entries that came together. */
function arrivalsIn({ ends }) {
  return ends.flatMap(({ us, last, term, isNew }, at) =>
    isNew === 0 ? [] : [{ us, first: (ends[at - 1]?.last ?? 0) + 1, last, term }],
  );
}
