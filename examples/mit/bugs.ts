/** Bugs seen in students' solutions, each as a small patch to the correct solution in this folder. */

import { leaderTrustsLastIndex, replyWithLastIndex, type Patch } from './quirks.ts';

export const bugs = {
  'vote-not-saved': {
    file: 'election.go',
    changes: [['rf.votedFor = args.CandidateId\n\trf.persist()', 'rf.votedFor = args.CandidateId']],
  },
  /**
   * The leader retries a failed RPC with the latest `currentTerm`, without checking that it is still the
   * leader.
   */
  'sends-in-later-term': {
    file: 'replication.go',
    changes: [
      [
        'if rf.role != leader || rf.currentTerm != term {\n\t\trf.mu.Unlock()\n\t\treturn\n\t}\n',
        'term = rf.currentTerm\n',
      ],
      ['&args, &reply) {\n', '&args, &reply) {\n\t\trf.replicate(peer, term)\n'],
    ],
  },
  /** After a restart the log starts at the snapshot, but `lastApplied` starts at 0. */
  'applies-from-zero': {
    file: 'raft.go',
    changes: [
      ['\trf.commitIndex, rf.lastApplied = rf.snapshotIndex, rf.snapshotIndex\n', ''],
      ['rf.lastApplied < rf.snapshotIndex', 'rf.lastApplied > 0 && rf.lastApplied < rf.snapshotIndex'],
    ],
  },
  'late-append-cuts': {
    file: 'replication.go',
    changes: [
      [' || index <= rf.lastIndex() && rf.termAt(index) == entry.Term', ''],
      ['for i, entry :=', 'for i :='],
    ],
  },
  'snapshot-deletes-what-follows': {
    file: 'snapshot.go',
    changes: [['\t\trf.compact(args.', '\t\trf.log = rf.log[:1]\n\t\trf.compact(args.']],
  },
  /**
   * Heartbeats carry no entries and their rejections are ignored, so a follower catches up only on the next
   * write.
   */
  'catches-up-with-next-write': {
    file: 'election.go',
    changes: [
      [
        '\t\trf.replicateToAll()\n\t\trf.mu.Unlock()\n',
        `		for peer := range rf.peers {
			if last := rf.lastIndex(); peer != rf.me {
				args := AppendEntriesArgs{Term: term, LeaderId: rf.me, PrevLogIndex: last, PrevLogTerm: rf.termAt(last), LeaderCommit: rf.commitIndex}
				go rf.peers[peer].Call("Raft.AppendEntries", &args, &AppendEntriesReply{})
			}
		}
		rf.mu.Unlock()
`,
      ],
    ],
  },
  /**
   * Sends on `applyCh` while holding the lock, which deadlocks. The send waits for the service to read the
   * channel. Meanwhile the service is inside `Snapshot`, which waits for the lock.
   */
  'applies-with-lock': {
    file: 'raft.go',
    changes: [['\t\trf.mu.Unlock()\n\t\tapplyCh <- message\n\t\trf.mu.Lock()\n', '\t\tapplyCh <- message\n']],
  },
  /** The follower acknowledges the end of its own log, and the leader takes that as the match index. */
  'acknowledges-own-log': { file: 'replication.go', changes: [...replyWithLastIndex, leaderTrustsLastIndex] },
  'applies-twice': {
    file: 'raft.go',
    changes: [['\t\tapplyCh <- message\n', '\t\tapplyCh <- message\n\t\tapplyCh <- message\n']],
  },
  /**
   * Stores only the first integer of a snapshot. The course's 2021 tester misses this bug, because its
   * snapshots contained only one integer.
   */
  'snapshot-is-a-number': {
    file: 'snapshot.go',
    changes: [
      ['package raft\n', 'package raft\n\nimport (\n\t"bytes"\n\n\t"6.5840/labgob"\n)\n'],
      [
        '\tif index > rf.snapshotIndex {\n',
        `	var number int
	labgob.NewDecoder(bytes.NewBuffer(snapshot)).Decode(&number)
	kept := new(bytes.Buffer)
	labgob.NewEncoder(kept).Encode(number)
	snapshot = kept.Bytes()
	if index > rf.snapshotIndex {
`,
      ],
    ],
  },
} as const satisfies Readonly<Record<string, Patch>>;
