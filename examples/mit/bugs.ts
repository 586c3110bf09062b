/** Bugs seen in students' solutions, each as a small patch to the correct solution in this folder. */

import type { SourceStory } from '../../lab/explain/story/source-story.ts';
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

interface RareBug extends Patch {
  /** A report of the bug must lead to a source line that contains one of these texts. */
  readonly lines: readonly string[];
}

const leadershipCheck =
  '\tif rf.role != leader || rf.currentTerm != term {\n\t\trf.mu.Unlock()\n\t\treturn\n\t}\n';
const appliesEntry = 'applyCh <- message';
const sendsAppend = '.Call("Raft.AppendEntries"';

/** Bugs that need a rare schedule of goroutines or messages. The stage `search` must find each of them. */
export const rareBugs = {
  /** A new goroutine builds its request with the current term, and does not check that the node still leads. */
  'goroutine-uses-current-term': {
    file: 'replication.go',
    changes: [
      [leadershipCheck, '\tterm = rf.currentTerm\n'],
      ['next := rf.nextIndex[peer]', 'next := min(rf.nextIndex[peer], rf.lastIndex()+1)'],
    ],
    // The request is a snapshot if the peer is far behind.
    lines: [sendsAppend, '.Call("Raft.InstallSnapshot"'],
  },
  /** The heartbeat loop checks that the node leads, but releases the lock before it builds the requests. */
  'heartbeat-uses-current-term': {
    file: 'election.go',
    changes: [
      [
        '\t\trf.replicateToAll()\n',
        `		rf.replicateToAll()
		rf.mu.Unlock()
		rf.mu.Lock()
		last := rf.lastIndex()
		args := AppendEntriesArgs{rf.currentTerm, rf.me, last, rf.termAt(last), nil, rf.commitIndex}
		for peer := range rf.peers {
			if peer != rf.me {
				go func(end int) {
					rf.peers[end].Call("Raft.AppendEntries", &args, &AppendEntriesReply{})
				}(peer)
			}
		}
`,
      ],
    ],
    lines: [`[end]${sendsAppend}`],
  },
  /**
   * The follower reports how many entries it has beyond those of the request. They can be stale, but the
   * leader counts them as replicated. The lab cannot map that field to Figure 2.
   */
  'counts-stale-entries': {
    file: 'replication.go',
    changes: [
      ['\tConflictIndex int\n', '\tConflictIndex int\n\tSurplus int\n'],
      [
        '\tif last := args.PrevLogIndex',
        '\treply.Surplus = rf.lastIndex() - args.PrevLogIndex - len(args.Entries)\n\tif last := args.PrevLogIndex',
      ],
      [
        'rf.matched(peer, args.PrevLogIndex+len(entries))',
        'rf.matched(peer, min(args.PrevLogIndex+len(entries)+reply.Surplus, rf.lastIndex()))',
      ],
    ],
    // The leader either applies the entry first, or announces its commit index first.
    lines: [appliesEntry, sendsAppend],
  },
  /** A new goroutine delivers the snapshot on `applyCh`, so later entries can overtake it. */
  'entries-overtake-snapshot': {
    file: 'raft.go',
    changes: [
      [
        'rf.log[0].Term\n',
        `rf.log[0].Term
			go func(snapshot raftapi.ApplyMsg) {
				applyCh <- snapshot
			}(message)
			continue
`,
      ],
    ],
    lines: [appliesEntry],
  },
  /** At a conflict, the follower truncates its log without subtracting the index of the snapshot. */
  'truncates-at-absolute-index': {
    file: 'replication.go',
    changes: [
      [
        '\t\trf.log = append(rf.log[:index-rf.snapshotIndex], ',
        '\t\tif index <= rf.lastIndex() {\n\t\t\trf.log = rf.log[:index]\n\t\t}\n\t\trf.log = append(rf.log, ',
      ],
    ],
    lines: ['rf.log = rf.log[:index]'],
  },
  /** A node clears its vote when it receives AppendEntries, so it can vote again in the same term. */
  'forgets-vote-in-term': {
    file: 'replication.go',
    changes: [['\trf.role = follower\n', '\trf.role, rf.votedFor = follower, nobody\n']],
    lines: ['reply.VoteGranted = true'],
  },
  /** A goroutine that finds that the node no longer leads returns without releasing the lock. */
  'returns-with-lock': {
    file: 'replication.go',
    changes: [
      [
        `\trf.mu.Lock()\n${leadershipCheck}`,
        '\trf.mu.Lock() // until the request is built\n\tif rf.role != leader || rf.currentTerm != term {\n\t\treturn\n\t}\n',
      ],
    ],
    lines: ['// until the request is built'],
  },
  /** The request shares its entries with the log, which a new leader overwrites before `Call` encodes them. */
  'shares-entries': {
    file: 'replication.go',
    changes: [['append([]Entry{}, rf.log[next-rf.snapshotIndex:]...)', 'rf.log[next-rf.snapshotIndex:]']],
    lines: ['entries := rf.log['],
  },
  'blocks-with-lock': { ...bugs['applies-with-lock'], lines: [appliesEntry] },
} as const satisfies Readonly<Record<string, RareBug>>;

export type RareBugName = keyof typeof rareBugs;

/** Returns whether the report of a failure marks the bug's line as part of that failure. */
export function leadsToLine(source: SourceStory | undefined, bug: RareBugName): boolean {
  return (source?.steps ?? []).some(
    ({ kind, line, excerpt }) =>
      kind === 'failure' &&
      excerpt.some(
        (each) => each.line === line && rareBugs[bug].lines.some((text) => each.text.includes(text)),
      ),
  );
}
