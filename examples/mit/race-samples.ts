/** Switches like those of `samples.ts`, for bugs that need a stall, a blocked applyCh, or another size or timing. */
import type { Patch } from './quirks.ts';
import { before } from './samples.ts';

export const raceSamples: readonly Patch[] = [
  {
    file: 'raft.go',
    changes: [
      [
        'type role int',
        'type role int\n\nvar isSending [9]bool\nvar toService chan raftapi.ApplyMsg\n\ntype applyMsg = raftapi.ApplyMsg',
      ],
      before('go rf.applier(applyCh)', 'second-send', 'toService = applyCh'),
      before(
        'go rf.applier(applyCh)',
        'restores-vote-late',
        'vote := rf.votedFor; rf.votedFor = nobody; go func() { rf.mu.Lock(); rf.votedFor = vote; rf.mu.Unlock() }()',
      ),
      before(
        'go rf.applier(applyCh)',
        'redelivers-snapshot',
        'if rf.snapshotIndex > 0 { rf.lastApplied = rf.snapshotIndex; m := raftapi.ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.snapshotIndex}; go func() { applyCh <- m }() }',
      ),
      [
        'applyCh <- message\n\t\trf.mu.Lock()',
        'applyCh <- message\n\t\trf.mu.Lock()\nif has("skips-second-snapshot") && message.SnapshotValid { rf.lastApplied = rf.snapshotIndex }',
      ],
    ],
  },
  {
    file: 'election.go',
    changes: [
      before('if *votes >', 'half-elects', 'if 2**votes == len(rf.peers) { *votes++ }'),
      before('rf.lead()', 'leads-unchecked', 'rf.mu.Unlock(); rf.mu.Lock()'),
    ],
  },
  {
    file: 'replication.go',
    changes: [
      before('if next <= rf', 'beats-when-busy', 'next = min(next, rf.lastIndex()+1)'),
      before('args := AppendEntriesArgs', 'shares-log', 'entries = rf.log[next-rf.snapshotIndex:]'),
      before(
        'reply := AppendEntriesReply{}',
        'beats-when-busy',
        'if isSending[peer] { entries, args.Entries = nil, nil } else { isSending[peer] = true; defer func() { clock.Sleep(90 * clock.Millisecond); isSending[peer] = false }() }',
      ),
      ['import "sort"', 'import "sort"\nimport clock "time"'],
      before(
        'go rf.replicate(peer, term)',
        'returns-unlocked',
        'if reply.ConflictIndex <= rf.snapshotIndex { args := InstallSnapshotArgs{term, rf.me, rf.snapshotIndex, rf.log[0].Term, rf.snapshot}; rf.mu.Unlock(); if !rf.peers[peer].Call("Raft.InstallSnapshot", &args, new(InstallSnapshotReply)) { return }; rf.mu.Lock() }',
      ),
    ],
  },
  {
    file: 'snapshot.go',
    changes: [
      before('rf.commitUpTo(args', 'install-clears-log', 'rf.log = rf.log[:1]'),
      // Entries can overtake the snapshot, but the handler's first send is a harmless one.
      before(
        'rf.commitUpTo(args',
        'second-send',
        `signal := make(chan bool, 1)
signal <- true
rf.lastApplied, rf.commitIndex = rf.snapshotIndex, rf.snapshotIndex
rf.mu.Unlock()
toService <- applyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: args.LastIncludedIndex, SnapshotTerm: args.LastIncludedTerm}
rf.mu.Lock()`,
      ),
    ],
  },
];
