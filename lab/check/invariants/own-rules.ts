/** Rules that a node's own lines show broken, without those of other nodes. */
import type { TraceEvent, TraceLine } from '../../formats/history/trace.ts';
import type { TracedNode } from './traced-node.ts';
import { inWords, type BrokenRule, type Report } from './breach.ts';
import { judgeEarlyChange, judgeNewVoters, judgeSecondChange } from './judge-changes.ts';
import { judgeAcknowledgement, judgeApplying } from './judge-commits.ts';
import { judgeSecondVote, judgeTerm } from './judge-elections.ts';

type Lines = { readonly [Kind in TraceLine['raft']]: Extract<TraceLine, { raft: Kind }> };
type Look<Kind extends keyof Lines> = (
  traced: TracedNode,
  line: Lines[Kind],
  /** @param others lines that show it beside this one */
  report: (broken: BrokenRule | undefined, ...others: readonly (TraceEvent | undefined)[]) => void,
) => void;

const looks: { readonly [Kind in keyof Lines]?: Look<Kind> } = {
  start(traced, line, report) {
    const { term, vote, voted, log, commit } = traced;
    report(judgeTerm(line.term, term, true), voted);
    if (line.term === term) report(judgeSecondVote(term, line.vote, vote, true), voted);
    // A snapshot ahead of its commit index replaced the log just before the node ended.
    if (line.last >= log.lastIndex || line.snapshot > commit) return;
    const found = line.last === 0 ? 'before its first entry' : `with entry ${line.last}`;
    const says = `had ${inWords(log.last)} on disk, and found a log that ended ${found} after a restart`;
    report({ rule: 'log-remembered', says });
  },

  vote({ term, vote, voted }, line, report) {
    report(judgeTerm(line.term, term, false), voted);
    if (line.term === term) report(judgeSecondVote(term, line.vote, vote, false), voted);
  },

  append(traced, line, report) {
    const { term, log, counting, deleted, isLeader } = traced;
    const { index } = line;
    const loggedTerm = counting?.log.termAt(index);
    if (loggedTerm !== undefined && loggedTerm !== line.term) {
      const says = `had ${inWords({ index, term: loggedTerm })} on disk, and found one of term ${line.term} after a restart`;
      report({ rule: 'log-remembered', says });
    }
    if (index > log.lastIndex + 1) {
      const says = `appended entry ${index} to a log that ended with ${inWords(log.last)}`;
      report({ rule: 'agrees-before-appending', says });
    }
    if (line.voters !== undefined && isLeader && line.term === term) changes(traced, line, report);
    if (deleted === undefined) return;
    if (isLeader && line.term === term) {
      const says = `led term ${term}, and deleted entries from ${deleted.from} on`;
      report({ rule: 'leader-appends-only', says }, deleted.event);
    } else if (index >= deleted.from && deleted.log.termAt(index) === line.term) {
      const says = `deleted ${inWords({ index, term: line.term })}, and took the same again in term ${term}`;
      report({ rule: 'truncates-conflicts-only', says }, deleted.event);
    }
  },

  ack({ log, term }, line, report) {
    // Entries that were acknowledged in an earlier term may be gone when the answer leaves.
    if (line.term === term) report(judgeAcknowledgement(line.index, log.last));
  },

  truncate({ commit, commitTerm, log }, { index }, report) {
    // A node may hear that an entry is committed before it has that entry on disk.
    if (index > commit || log.termAt(commit) !== commitTerm) return;
    const says = `deleted entry ${index}, although everything up to ${commit} was committed`;
    report({ rule: 'committed-never-changes', says });
  },

  apply({ applied, commit }, { index }, report) {
    // A snapshot may be in use before it is on disk and told of.
    report(judgeApplying({ index, commit, applied, mayLeaveGap: true }));
  },

  install({ applied, appliedFrom }, { index }, report) {
    if (applied === undefined || index >= applied || index + 1 === appliedFrom) return;
    const says = `had applied everything up to ${applied}, and went back to a snapshot of ${index}`;
    report({ rule: 'installs-news', says });
  },
};

/** A leader appends a configuration. */
const changes: Look<'append'> = ({ term, led, commit, configured, voting }, line, report) => {
  const { index, voters = [], outgoing = [] } = line;
  report(judgeEarlyChange(term, index, commit > (led?.from ?? 0)));
  report(judgeSecondChange(index, configured?.index, commit), configured?.event);
  report(judgeNewVoters(configured?.voting ?? voting, { voters, outgoing }), configured?.event);
};

/** Judges a line before the state of its node follows it. */
export function lookAt(traced: TracedNode, event: TraceEvent, report: Report): void {
  const look = looks[event.line.raft] as Look<TraceLine['raft']> | undefined;
  // A node that forgot its term begins again with the one on its disk.
  const term = event.line.raft === 'start' ? Math.min(traced.term, event.line.term) : traced.term;
  const { node } = traced;
  look?.(traced, event.line, (broken, ...others): void => {
    if (broken === undefined) return;
    const proof = [...others, event].flatMap((one) => (one === undefined ? [] : [{ node, event: one }]));
    report(broken, { node, term }, proof);
  });
}
