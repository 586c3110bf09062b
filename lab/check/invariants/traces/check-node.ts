/** Checks each trace line of a node against that node's earlier lines. */
import type { TraceEvent, TraceLine } from '../../../formats/history/trace.ts';
import { checkCommittedEntryKept } from '../rules/commits.ts';
import { checkLogSurvivesRestart, checkPersistedBeforeSent } from '../rules/durability.ts';
import { checkOneVotePerTerm, checkTermNeverDecreases } from '../rules/elections.ts';
import {
  checkChangeAfterOwnCommit,
  checkOneChangeAtATime,
  checkQuorumsIntersect,
} from '../rules/membership.ts';
import {
  checkAppendConsistency,
  checkLeaderAppendOnly,
  checkOnlyConflictsTruncated,
} from '../rules/replication.ts';
import { checkAppliedInOrder, checkSnapshotIsNewer } from '../rules/state-machine.ts';
import type { TracedNode } from './traced-node.ts';
import type { Violation } from '../violation.ts';
import type { ReportTraceViolation } from './report.ts';

type Lines = { readonly [Kind in TraceLine['raft']]: Extract<TraceLine, { raft: Kind }> };
type LineCheck<Kind extends keyof Lines> = (
  traced: TracedNode,
  line: Lines[Kind],
  /** @param earlier an earlier trace line that is needed to prove the violation */
  report: (violation: Violation | undefined, earlier?: TraceEvent) => void,
) => void;

const checks: { readonly [Kind in keyof Lines]?: LineCheck<Kind> } = {
  start(traced, line, report) {
    const { node, log, commit } = traced;
    checkTermAndVote(traced, line, report);
    // Skip the comparison of the logs before and after the restart if the snapshot is beyond the traced
    // commit index. The node then installed that snapshot just before it stopped, and the snapshot replaced
    // the log.
    if (line.snapshot > commit) return;
    report(
      checkLogSurvivesRestart(node, {
        kind: 'recovered-length',
        lastOnDisk: log.last,
        recoveredLastIndex: line.last,
      }),
    );
  },

  vote: checkTermAndVote,

  append(traced, line, report) {
    const { node, term, log, recovery, truncation, isLeader } = traced;
    const { index } = line;
    if (recovery !== undefined)
      report(
        checkLogSurvivesRestart(node, {
          kind: 'recovered-entry',
          termOnDisk: recovery.previousLog.termAt(index),
          recovered: line,
        }),
      );
    report(checkAppendConsistency(node, { kind: 'appended-index', index, last: log.last }));
    if (line.voters !== undefined && isLeader && line.term === term) checkConfiguration(traced, line, report);
    if (truncation === undefined) return;
    const { fromIndex, previousLog, event } = truncation;
    const facts = {
      kind: 'truncation',
      term,
      isLeader,
      fromIndex,
      entry: line,
      deletedTerm: previousLog.termAt(index),
    } as const;
    report(checkLeaderAppendOnly(node, facts) ?? checkOnlyConflictsTruncated(node, facts), event);
  },

  ack({ node, log, term }, line, report) {
    // Skip an acknowledgement for an earlier term. A later leader may have overwritten the entries before the
    // acknowledgement was sent.
    if (line.term === term)
      report(
        checkPersistedBeforeSent(node, { kind: 'acknowledgement', index: line.index, lastOnDisk: log.last }),
      );
  },

  truncate({ node, commit, commitTerm, log }, { index }, report) {
    const committed = { index: commit, term: commitTerm };
    report(checkCommittedEntryKept(node, { kind: 'truncation', fromIndex: index, committed, log }));
  },

  apply({ node, lastApplied, commit }, { index }, report) {
    // The applied indexes may have gaps, because a node may start using a snapshot before it prints the
    // `install` line for that snapshot.
    report(
      checkAppliedInOrder(node, { kind: 'apply', index, commitIndex: commit, lastApplied, allowsGap: true }),
    );
  },

  install({ node, lastApplied, appliedFrom }, { index }, report) {
    if (lastApplied === undefined || index + 1 === appliedFrom) return;
    report(checkSnapshotIsNewer(node, { kind: 'applied', snapshotIndex: index, lastApplied }));
  },
};

function checkTermAndVote(
  { node, term, vote, voteEvent }: TracedNode,
  line: Lines['start' | 'vote'],
  report: Parameters<LineCheck<'vote'>>[2],
): void {
  const hasRestarted = line.raft === 'start';
  report(checkTermNeverDecreases(node, { term: line.term, previousTerm: term, hasRestarted }), voteEvent);
  if (line.term === term)
    report(checkOneVotePerTerm(node, { term, vote: line.vote, previousVote: vote, hasRestarted }), voteEvent);
}

/** Checks a configuration entry that a leader appends. */
const checkConfiguration: LineCheck<'append'> = (
  { node, term, leadership, commit, loggedConfig, voterConfig },
  line,
  report,
) => {
  const { index, voters = [], outgoing = [] } = line;
  const hasCommittedInTerm = commit > (leadership?.lastIndexAtElection ?? 0);
  report(checkChangeAfterOwnCommit(node, { term, index, hasCommittedInTerm }));
  report(
    checkOneChangeAtATime(node, { index, previousIndex: loggedConfig?.index, commitIndex: commit }),
    loggedConfig?.event,
  );
  report(
    checkQuorumsIntersect(node, loggedConfig?.voterConfig ?? voterConfig, { voters, outgoing }),
    loggedConfig?.event,
  );
};

/** Checks one trace line. Call this before `traced` is updated with that line. */
export function checkLine(traced: TracedNode, event: TraceEvent, report: ReportTraceViolation): void {
  const check = checks[event.line.raft] as LineCheck<TraceLine['raft']> | undefined;
  // A node that lost its term in a restart continues in the term that it found on disk.
  const term = event.line.raft === 'start' ? Math.min(traced.term, event.line.term) : traced.term;
  const { node } = traced;
  check?.(traced, event.line, (violation, earlier): void => {
    if (violation === undefined) return;
    const events = earlier === undefined ? [event] : [earlier, event];
    report(
      violation,
      { term },
      events.map((shown) => ({ node, event: shown })),
    );
  });
}
