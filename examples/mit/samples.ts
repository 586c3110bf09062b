/**
 * Small changes to the correct solution that share one build. The environment variable `SAMPLES` lists those
 * that are switched on.
 */
import type { Patch } from './quirks.ts';

const switches = `package raft

import (
	"os"
	"strings"
)

func has(sample string) bool { return strings.Contains(os.Getenv("SAMPLES"), sample) }

func (rf *Raft) recurse() int { return rf.recurse() + 1 }

// sendAhead sends the last entry without looking up the term before it. After a wrong guess, heartbeats deliver it.
func (rf *Raft) sendAhead(guess int) (int, int, bool) {
	args := &AppendEntriesArgs{Term: rf.currentTerm, LeaderId: rf.me, PrevLogIndex: rf.lastIndex() - 1, PrevLogTerm: guess}
	args.Entries = append(args.Entries, rf.log[len(rf.log)-1])
	for number, peer := range rf.peers {
		if number != rf.me {
			go peer.Call("Raft.AppendEntries", args, new(AppendEntriesReply))
		}
	}
	return rf.lastIndex(), rf.currentTerm, true
}

// The tester of this year never calls this method.
func (rf *Raft) CondInstallSnapshot(int, int, []byte) bool { return false }

type Peer interface {
	Call(name string, args interface{}, reply interface{}) bool
}
`;

const persister = `package tester

import (
	"os"
	"strings"
	"sync"
)

type Persister struct {
	mu                  sync.Mutex
	raftstate, snapshot []byte
}

func (ps *Persister) Save(raftstate, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.raftstate = raftstate
	ps.setSnapshot(snapshot)
}

func (ps *Persister) setSnapshot(snapshot []byte) {
	if snapshot != nil || !ignoresNil() {
		ps.snapshot = snapshot
	}
}

func ignoresNil() bool { return strings.Contains(os.Getenv("SAMPLES"), "persister-ignores-nil") }
`;

/** Inserts a statement before `place`. */
export const before = (place: string, sample: string, statement: string): Patch['changes'][number] => [
  place,
  `if has("${sample}") { ${statement} }\n${place}`,
];

export const samples: readonly Patch[] = [
  { file: 'samples.go', changes: [['', switches]] },
  { file: '../tester1/persister.go', changes: [['', persister]] },
  {
    file: 'raft.go',
    changes: [
      // In every sample, the peers have an interface type.
      ['"6.5840/labrpc"', '_ "6.5840/labrpc"'],
      ['[]*labrpc.ClientEnd', '[]Peer'],
      ['[]*labrpc.ClientEnd', '[]Peer'],
      before('rf.readPersist(', 'panics-in-bridge', 'return nil'),
      before('rf.persister.Save(', 'erases-snapshot', 'defer rf.persister.Save(state.Bytes(), nil)'),
      before('go rf.ticker()', 'spins-in-make', 'for rf.currentTerm == 0 {}'),
      before('go rf.ticker()', 'hoards-memory', 'go func() { rf.snapshot = make([]byte, 1<<30) }()'),
      before('go rf.ticker()', 'polls-busily', 'go func() { for { rf.GetState() } }()'),
      before(
        'go rf.ticker()',
        'polls-in-crowd',
        'for range 200 { go func() { for { time.Sleep(time.Millisecond) } }() }',
      ),
      before(
        'go rf.ticker()',
        'copies-memory',
        'go func() { for big := make([]byte, 8<<20); ; { copy(big, big[64:]) } }()',
      ),
      before('rf.replicateToAll()', 'guesses-own-term', 'return rf.sendAhead(rf.currentTerm)'),
      before('rf.replicateToAll()', 'guesses-no-term', 'if rf.lastIndex() == 1 { return rf.sendAhead(-1) }'),
      before('rf.replicateToAll()', 'spins-in-start', 'for rf.commitIndex < rf.lastIndex() {}'),
      before('rf.replicateToAll()', 'computes-in-start', 'for { for range 1 << 20 {} }'),
      before('rf.replicateToAll()', 'recurses-in-start', 'rf.mu.Unlock(); rf.mu.Lock(); rf.recurse()'),
      before('rf.replicateToAll()', 'locks-twice', 'rf.mu.Unlock(); rf.mu.Lock(); rf.GetState()'),
      before('rf.replicateToAll()', 'panics-in-start', 'rf.log[len(rf.log)].Term++'),
      before(
        'return rf.lastIndex(), ',
        'relative-start-index',
        'return len(rf.log) - 1, rf.currentTerm, true',
      ),
      before(
        'rf.electionAt = ',
        'long-timeouts',
        'defer func() { rf.electionAt = rf.electionAt.Add(time.Second) }()',
      ),
      before(
        'rf.electionAt = time',
        'short-timeouts',
        'rf.electionAt = time.Now().Add(electionAfter); return',
      ),
      before('applyCh <- message', 'no-snapshot-flag', 'message.SnapshotValid = false'),
      before('applyCh <- message', 'no-snapshot-index', 'message.SnapshotIndex = 0'),
      before('applyCh <- message', 'no-snapshot-data', 'message.Snapshot = nil'),
    ],
  },
  {
    file: 'election.go',
    changes: [
      // In every sample, a vote is an integer.
      ['VoteGranted bool', 'Vote int'],
      ['reply.VoteGranted = true', 'reply.Vote = 1'],
      ['!reply.VoteGranted', 'reply.Vote == 0'],
      before(
        'time.Sleep(heartbeatEvery)',
        'sends-when-deposed',
        'time.AfterFunc(heartbeatEvery/2, func() { rf.replicate((rf.me+1)%len(rf.peers), term) })',
      ),
      before('rf.currentTerm, rf.votedFor, rf.role =', 'resets-timer', 'rf.resetElectionTimer()'),
      before('if rf.role != candidate', 'counts-old-votes', 'args.Term = rf.currentTerm'),
      before('go rf.sendHeartbeats', 'silent-when-reelected', 'if rf.lastIndex() > 0 { return }'),
      before(
        'go rf.sendHeartbeats',
        'probes-from-snapshot',
        'for peer := range rf.peers { rf.nextIndex[peer] = rf.snapshotIndex + 1 }',
      ),
      before('rf.role = leader', 'leader-clears-vote', 'rf.votedFor = nobody'),
      before(
        'rf.role = leader',
        'keeps-match-index',
        'if old := rf.matchIndex; old != nil { defer func() { rf.matchIndex = old }() }',
      ),
    ],
  },
  {
    file: 'replication.go',
    changes: [
      ['import "sort"', 'import "sort"\nimport "time"'],
      before(
        'rf.mu.Lock()\n\tif rf.role != leader',
        'slow-to-n2',
        'if peer == 1 { time.Sleep(5 * time.Millisecond) }',
      ),
      before(
        'rf.mu.Lock()\n\tif rf.role != leader',
        'fast-to-n2',
        'if peer != 1 { time.Sleep(40 * time.Millisecond) }',
      ),
      before(
        'if last := args',
        'commits-to-log-end',
        'rf.commitUpTo(min(args.LeaderCommit, rf.lastIndex()))',
      ),
      [
        'rf.role != leader || rf.currentTerm != term',
        '(rf.role != leader || rf.currentTerm != term) && (!has("sends-when-deposed") || rf.nextIndex[peer] > rf.lastIndex())',
      ],
      before('rf.role = follower', 'heartbeat-clears-vote', 'rf.votedFor = nobody'),
      before('rf.role = follower', 'loser-clears-vote', 'if rf.role == candidate { rf.votedFor = nobody }'),
      before('rf.nextIndex[peer] = reply', 'repairs-on-write', 'if len(entries) == 0 { return }'),
      before('rf.nextIndex[peer] = reply', 'never-repairs', 'return'),
      before(
        'if args.PrevLogIndex > rf.lastIndex()',
        'rejects-below-snapshot',
        'if args.PrevLogIndex < rf.snapshotIndex { return }',
      ),
      before(
        'reply.Success = true',
        'guesses-',
        'if args.PrevLogIndex == 0 && args.PrevLogTerm != 0 { return }',
      ),
      before('reply.Success = true', 'spins-in-handler', 'for len(args.Entries) > 0 {}'),
      before('rf.followNewerTerm(reply.Term)', 'counts-old-replies', 'term = rf.currentTerm'),
      before('rf.matched(peer, args', 'matches-whole-log', 'rf.matched(peer, rf.lastIndex())'),
    ],
  },
  {
    file: 'snapshot.go',
    changes: [
      before('if index > rf.snapshotIndex', 'leader-keeps-log', 'if rf.role == leader { return }'),
      before('if index > rf.snapshotIndex', 'locks-in-snapshot', 'rf.mu.Lock()'),
      before('rf.compact(args.', 'loses-snapshot-term', 'args.LastIncludedTerm = 0'),
      ['rf.termAt(index) == term', '(has("keeps-conflicts") || rf.termAt(index) == term)'],
      before(
        'rf.compact(index, ',
        'broadcasts-snapshots',
        `for peer := range rf.peers {
          if rf.role == leader && peer != rf.me {
            go rf.sendSnapshot(peer, InstallSnapshotArgs{rf.currentTerm, rf.me, index, rf.termAt(index), snapshot})
          }
        }`,
      ),
    ],
  },
];
