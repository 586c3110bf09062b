/** Further switches like those of `samples.ts`: bugs that a scenario must turn into harm, and designs that are correct. */
import type { Patch } from './quirks.ts';
import { before, samples } from './samples.ts';
import { raceSamples } from './race-samples.ts';

/** Makes a condition false. */
const unless = (condition: string, sample: string): Patch['changes'][number] => [
  condition,
  `!has("${sample}") && (${condition})`,
];
/** Leaves out the call of `persist` after a statement. */
const unsaved = (statement: string, sample: string): Patch['changes'][number] => [
  `${statement}rf.persist()`,
  `${statement}if !has("${sample}") { rf.persist() }`,
];

const changes: readonly Patch[] = [
  {
    file: 'raft.go',
    changes: [
      unsaved('command})\n\t', 'unsaved-command'),
      before(
        'rf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\treturn rf.currentTerm,',
        'slow-get-state',
        'time.Sleep(7 * time.Millisecond)',
      ),
      before(
        'rf.toApply.Wait()',
        'polls-commits',
        'rf.mu.Unlock(); time.Sleep(100 * time.Millisecond); rf.mu.Lock(); continue',
      ),
      before('rf.mu.Unlock()\n\t\tapplyCh', 'applies-locked', 'applyCh<-message; continue'),
      before('go rf.ticker()', 'forgets-own-vote', 'if rf.votedFor == me { rf.votedFor = nobody }'),
      before('go rf.ticker()', 'unsaved-snapshot-term', 'rf.log[0].Term = 0'),
      before('go rf.ticker()', 'forgets-term', 'rf.currentTerm = rf.termAt(rf.lastIndex())'),
      before('go rf.ticker()', 'commits-at-start', 'rf.commitIndex = rf.lastIndex()'),
    ],
  },
  {
    file: 'election.go',
    changes: [
      unsaved('args.CandidateId\n\t', 'unsaved-vote'),
      before(
        'rf.followNewerTerm(args.Term)',
        'saves-with-term',
        'if args.Term > rf.currentTerm { defer rf.persist() }',
      ),
      before(
        'rf.followNewerTerm(args.Term)',
        'defends-leader',
        'if rf.role == follower && time.Until(rf.electionAt) > electionAfter/2 && rf.currentTerm > 0 { return }',
      ),
      before(
        'if args.Term < rf.currentTerm',
        'compares-terms',
        'isCurrent = args.LastLogTerm >= rf.termAt(last)',
      ),
      before('if args.Term < rf.currentTerm', 'compares-lengths', 'isCurrent = args.LastLogIndex >= last'),
      before('votes := 1', 'claims-current-term', 'args.LastLogTerm = rf.currentTerm'),
      before(
        'rf.followNewerTerm(reply.Term)',
        'term-goes-back',
        'if reply.Term > rf.currentTerm { rf.role, rf.currentTerm = follower, args.Term; rf.persist(); return }',
      ),
      before('*votes++', 'small-election', '*votes += 1'),
    ],
  },
  {
    file: 'replication.go',
    changes: [
      unsaved('args.Entries[i:]...)\n\t\t', 'unsaved-entries'),
      unless('args.Term < rf.currentTerm', 'follows-old-leader'),
      unless('args.PrevLogTerm != rf.termAt(args.PrevLogIndex)', 'ignores-prev-term'),
      before('rf.mu.Lock()\n\tdefer', 'slow-handler', 'time.Sleep(15 * time.Millisecond)'),
      before(
        'reply.Success = true',
        'always-truncates',
        'if args.PrevLogIndex >= rf.commitIndex { rf.log = rf.log[:args.PrevLogIndex+1-rf.snapshotIndex] }',
      ),
      before(
        'for i, entry :=',
        'append-at-snapshot-end',
        'if end := args.PrevLogIndex + len(args.Entries); end < rf.lastIndex() && rf.snapshotIndex >= max(1, args.PrevLogIndex) { return }',
      ),
      before('for i, entry :=', 'skips-below-snapshot', 'if args.PrevLogIndex < rf.snapshotIndex { return }'),
      before(
        'rf.matchIndex[rf.me] =',
        'resends-snapshot',
        'if index == rf.snapshotIndex { rf.nextIndex[peer] = index }',
      ),
      before('if majority > rf.commitIndex', 'commits-old-terms', 'rf.commitUpTo(majority)'),
      before('if majority > rf.commitIndex', 'small-commit', 'majority = sorted[len(sorted)-2]'),
      before('args := AppendEntriesArgs', 'one-entry-at-a-time', 'entries = entries[:min(1, len(entries))]'),
      before('rf.nextIndex[peer] = reply', 'backs-up-slowly', 'rf.nextIndex[peer]--; return'),
    ],
  },
  {
    file: 'snapshot.go',
    changes: [
      before(
        'if args.LastIncludedIndex > rf.commitIndex',
        'install-drops-suffix',
        'if args.LastIncludedIndex == rf.commitIndex { rf.log = rf.log[:1] }',
      ),
      before(
        'rf.compact(index, ',
        'snapshot-drops-suffix',
        'if rf.role != leader { rf.log = rf.log[:index+1-rf.snapshotIndex] }',
      ),
    ],
  },
];

export const harmfulSamples: readonly Patch[] = [...raceSamples, ...changes, ...samples];
