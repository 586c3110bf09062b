/**
 * Unusual but legal designs seen in students' solutions, each as a small patch to the correct solution in this
 * folder. The lab must accuse none of them.
 */

export interface Patch {
  /** The file to patch or create. Each change replaces the first occurrence of `from` with `to`. */
  readonly file: string;
  readonly changes: readonly (readonly [from: string, to: string])[];
}

export const replyWithLastIndex = [
  ['\tConflictIndex int\n', '\tConflictIndex int\n\tLastIndex int\n'],
  ['\tif last := args.PrevLogIndex', '\treply.LastIndex = rf.lastIndex()\n\tif last := args.PrevLogIndex'],
] as const;

export const leaderTrustsLastIndex = [
  'rf.matched(peer, args.PrevLogIndex+len(entries))',
  'rf.matched(peer, min(reply.LastIndex, rf.lastIndex()))',
] as const;

/** On the wire, the first entry has index 0. */
const appendsFromZero: Patch = {
  file: 'replication.go',
  changes: [
    ['rf.me, next - 1,', 'rf.me, next - 2,'],
    ['args.PrevLogIndex+len(entries)', 'next-1+len(entries)'],
    ['\trf.followNewerTerm(args.Term)\n', '\trf.followNewerTerm(args.Term)\n\targs.PrevLogIndex++\n'],
  ],
};

export const quirks = {
  'appends-from-zero': [appendsFromZero],
  'snapshots-from-zero': [
    appendsFromZero,
    { file: 'replication.go', changes: [['rf.me, rf.snapshotIndex,', 'rf.me, rf.snapshotIndex - 1,']] },
    {
      file: 'snapshot.go',
      changes: [
        ['\treply.Term = ', '\targs.LastIncludedIndex++\n\treply.Term = '],
        ['(peer, args.LastIncludedIndex)', '(peer, args.LastIncludedIndex+1)'],
      ],
    },
  ],
  /** An append that follows the snapshot has term 0. A follower rejects it until it has that snapshot too. */
  'no-term-at-snapshot': [
    {
      file: 'replication.go',
      changes: [
        [
          'entries, rf.commitIndex}\n',
          'entries, rf.commitIndex}\n\tif next-1 == rf.snapshotIndex {\n\t\targs.PrevLogTerm = 0\n\t}\n',
        ],
        [
          '\t} else if rf.nextIndex[peer] == next',
          '\t} else if next-1 == rf.snapshotIndex {\n\t\tgo rf.sendSnapshot(peer, InstallSnapshotArgs{term, rf.me, rf.snapshotIndex, rf.log[0].Term, rf.snapshot})\n\t} else if rf.nextIndex[peer] == next',
        ],
        ['args.PrevLogIndex > rf.snapshotIndex &&', 'args.PrevLogIndex > rf.commitIndex &&'],
      ],
    },
  ],
  /** The lab can map all of these without hints. */
  unusual: [
    // A misspelt sender, and a flag without which the follower ignores the entries.
    {
      file: 'replication.go',
      changes: [
        ['\tLeaderId     int\n', '\tLaeder int\n'],
        ['\tLeaderCommit int\n', '\tLeaderCommit int\n\tIsLoaded bool\n'],
        ['entries, rf.commitIndex}', 'entries, rf.commitIndex, len(entries) > 0}'],
        [
          '\treply.Success = true\n',
          '\treply.Success = true\n\tif !args.IsLoaded {\n\t\targs.Entries = nil\n\t}\n',
        ],
      ],
    },
    // The reply holds the end of the follower's log, which the leader does not use.
    { file: 'replication.go', changes: replyWithLastIndex },
    // A status code in place of VoteGranted.
    {
      file: 'election.go',
      changes: [
        ['\tVoteGranted bool\n', '\tStatus string\n'],
        ['reply.VoteGranted = true', 'reply.Status = "yes"'],
        ['!reply.VoteGranted', 'reply.Status != "yes"'],
      ],
    },
    // Pre-votes, marked by a flag. They carry the next term, and a grant repeats that term.
    {
      file: 'election.go',
      changes: [
        ['\tLastLogTerm  int\n', '\tLastLogTerm int\n\tIsPreVote bool\n'],
        [
          '\trf.followNewerTerm(args.Term)\n',
          '\tif !args.IsPreVote {\n\t\trf.followNewerTerm(args.Term)\n\t}\n',
        ],
        [
          '\tif args.Term < rf.currentTerm ||',
          `	if args.IsPreVote {
		if isCurrent && args.Term > rf.currentTerm {
			reply.Term, reply.Status = args.Term, "yes"
		}
		return
	}
	if args.Term < rf.currentTerm ||`,
        ],
        ['rf.termAt(last)}', 'rf.termAt(last), false}'],
        [
          'func (rf *Raft) startElection() {',
          `func (rf *Raft) startElection() {
	rf.resetElectionTimer()
	args, grants := RequestVoteArgs{rf.currentTerm + 1, rf.me, rf.lastIndex(), rf.termAt(rf.lastIndex()), true}, 1
	for peer, end := range rf.peers {
		go func() {
			reply := RequestVoteReply{}
			if peer == rf.me || !end.Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if reply.Status != "yes" {
				rf.followNewerTerm(reply.Term)
			} else if reply.Term == args.Term && rf.currentTerm+1 == args.Term && rf.role != leader {
				if grants++; grants > len(rf.peers)/2 {
					rf.campaign()
				}
			}
		}()
	}
}

func (rf *Raft) campaign() {`,
        ],
      ],
    },
    // A snapshot in a nested struct, sent with the leader's commit index.
    {
      file: 'snapshot.go',
      changes: [
        [
          '\tLastIncludedIndex int\n\tLastIncludedTerm  int\n\tData              []byte\n}',
          '\tLeaderCommit int\n\tSnapshot Image\n}\n\ntype Image struct {\n\tIndex, Term int\n\tData []byte\n}',
        ],
        ['args.LastIncludedTerm, args.Data', 'args.Snapshot.Term, args.Snapshot.Data'],
        ...Array.from({ length: 4 }, () => ['args.LastIncludedIndex', 'args.Snapshot.Index'] as const),
      ],
    },
    {
      file: 'replication.go',
      changes: [
        [
          'rf.snapshotIndex, rf.log[0].Term, rf.snapshot}',
          'rf.commitIndex, Image{rf.snapshotIndex, rf.log[0].Term, rf.snapshot}}',
        ],
      ],
    },
    // The student's own config.go has a variable, and creates a log file that must not exist yet.
    {
      file: 'config.go',
      changes: [
        [
          '',
          `package raft

import (
	"os"

	"6.5840/tester1"
)

var electionAfter = 3 * heartbeatEvery

func init() {
	if _, err := os.OpenFile("raft.log", os.O_CREATE|os.O_EXCL, 0o644); err != nil {
		panic(err)
	}
	tester.AnnotateInfoInterval(tester.GetAnnotatorTimestamp(), "started", "")
}
`,
        ],
      ],
    },
    { file: 'raft.go', changes: [['\telectionAfter  = ', '\t_ = ']] },
  ],
  /** The lab learns these conventions from the messages, and keeps the student's addition to `Persister`. */
  'own-conventions': [
    // A heartbeat carries a placeholder entry, without which the follower panics.
    {
      file: 'replication.go',
      changes: [
        [
          '\trf.followNewerTerm(args.Term)\n',
          '\trf.followNewerTerm(args.Term)\n\tif args.Entries[0].Term < 0 {\n\t\targs.Entries = nil\n\t}\n',
        ],
        [
          'entries, rf.commitIndex}\n',
          'entries, rf.commitIndex}\n\tif len(entries) == 0 {\n\t\targs.Entries = []Entry{{-1, -1}}\n\t}\n',
        ],
      ],
    },
    // The leader responds to a hint below its snapshot with that snapshot, and never lowers nextIndex for it.
    {
      file: 'replication.go',
      changes: [
        [
          '\t} else if rf.nextIndex[peer] == next',
          `	} else if reply.ConflictIndex <= rf.snapshotIndex {
		go rf.sendSnapshot(peer, InstallSnapshotArgs{term, rf.me, rf.snapshotIndex, rf.log[0].Term, rf.snapshot})
	} else if rf.nextIndex[peer] == next`,
        ],
        // A follower that ignores the snapshot as already committed must not repeat its hint for ever.
        ['reply.ConflictIndex > rf.snapshotIndex+1', 'reply.ConflictIndex > rf.commitIndex+1'],
        [
          'rf.nextIndex[peer] = index, index+1\n',
          'rf.nextIndex[peer] = index, max(index+1, rf.nextIndex[peer])\n',
        ],
      ],
    },
    // The dummy entry has term 1, and the state is saved through a method that the course does not have.
    {
      file: 'raft.go',
      changes: [
        ['log: make([]Entry, 1)', 'currentTerm: 1, log: []Entry{{Term: 1}}'],
        ['rf.persister.Save(', 'rf.persister.Store('],
      ],
    },
    {
      file: '../tester1/persister.go',
      changes: [
        [
          '',
          `package tester

import "sync"

type Persister struct {
	mu                  sync.Mutex
	raftstate, snapshot []byte
}

func (ps *Persister) Store(raftstate, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.raftstate, ps.snapshot = raftstate, snapshot
}
`,
        ],
      ],
    },
  ],
  /**
   * After a restart, the entries that were applied before are not delivered again. The course's tests allowed
   * that until 2021. The lab cannot rebuild its state machine then, so it skips what needs a restart.
   */
  'persists-last-applied': [
    {
      file: 'raft.go',
      changes: [
        ['\tencoder.Encode(rf.log)\n', '\tencoder.Encode(rf.log)\n\tencoder.Encode(rf.lastApplied)\n'],
        ['&rf.log}', '&rf.log, &rf.lastApplied}'],
        [
          'rf.commitIndex, rf.lastApplied = rf.snapshotIndex, rf.snapshotIndex',
          'if rf.lastApplied < rf.snapshotIndex {\n\t\trf.lastApplied = rf.snapshotIndex\n\t}\n\trf.commitIndex = rf.lastApplied',
        ],
        ['\t\trf.mu.Unlock()\n\t\tapplyCh <-', '\t\trf.persist()\n\t\trf.mu.Unlock()\n\t\tapplyCh <-'],
      ],
    },
  ],
  /**
   * A new term is persisted only just before a message is sent in it, which is all that Figure 2 requires. A
   * candidate waits before it sends its requests, so `GetState` often returns a term that a crash would lose.
   */
  'persists-before-sending': [
    {
      file: 'election.go',
      changes: [
        ['nobody, follower\n\t\trf.persist()\n', 'nobody, follower\n'],
        ['candidate, rf.me\n\trf.persist()\n', 'candidate, rf.me\n'],
        [
          '\treply := RequestVoteReply{}\n',
          '\ttime.Sleep(2 * heartbeatEvery)\n\trf.mu.Lock()\n\trf.persist()\n\trf.mu.Unlock()\n\treply := RequestVoteReply{}\n',
        ],
      ],
    },
    ...['election.go', 'replication.go', 'snapshot.go'].map((file): Patch => ({
      file,
      changes: [['\trf.followNewerTerm(args.Term)\n', '\trf.followNewerTerm(args.Term)\n\trf.persist()\n']],
    })),
  ],
  /** The lab cannot fill in this field, so it cannot send snapshots. */
  'snapshot-with-checksum': [
    {
      file: 'snapshot.go',
      changes: [
        ['\tData              []byte\n', '\tData []byte\n\tChecksum int\n'],
        ['> rf.commitIndex {', '> rf.commitIndex && args.Checksum == len(args.Data) {'],
      ],
    },
    { file: 'replication.go', changes: [['Term, rf.snapshot}', 'Term, rf.snapshot, len(rf.snapshot)}']] },
  ],
  /** The lab cannot tell which field is the term, so it can read no append. */
  unreadable: [
    {
      file: 'replication.go',
      changes: [
        ['\tTerm         int\n', '\tEpoch int\n'],
        ...Array.from({ length: 2 }, () => ['args.Term', 'args.Epoch'] as const),
      ],
    },
  ],
} as const satisfies Readonly<Record<string, readonly Patch[]>>;
