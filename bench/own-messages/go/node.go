package main

import (
	"slices"
	"sync"
	"time"
)

type role int

const (
	follower role = iota
	preCandidate
	candidate
	leader
)

type proposal struct {
	command command
	done    chan result
}

type pendingRead struct {
	key   string
	round int
	done  chan result
}

// node is a Raft server. One mutex guards the whole state.
type node struct {
	config
	transport transport
	proposals chan proposal

	mu sync.Mutex
	ballot
	log     *storage
	machine *machine
	commit  int // also the applied index, because entries are applied at once
	role    role
	leader  string
	votes   map[string]bool

	electionAt, heartbeatAt, leaderSeenAt time.Time
	electionsStarted, snapshotsInstalled  int

	followers map[string]*progress
	writes    map[int]chan result // by log index
	reads     []pendingRead
	round     int // rises with every read
}

func newNode(c config, t transport) *node {
	n := &node{config: c, transport: t, proposals: make(chan proposal, 1024), writes: map[int]chan result{}}
	n.log, n.ballot = openStorage(c.dir)
	n.machine, n.commit = restoreMachine(n.log.snap.State), n.log.snap.Index
	n.resetElectionTimer()
	return n
}

func (n *node) quorum() int { return (len(n.peers)+1)/2 + 1 }

// majority reports whether the leader and the followers that pass the test form a quorum.
func (n *node) majority(test func(*progress) bool) bool {
	count := 1
	for _, p := range n.followers {
		if test(p) {
			count++
		}
	}
	return count >= n.quorum()
}

// call sends a request in the background, and later runs done with the mutex held.
func (n *node) call(peer, method string, request, reply any, done func(ok bool)) {
	n.transport.send(peer, method, request, reply, func(ok bool) {
		n.mu.Lock()
		defer n.mu.Unlock()
		done(ok)
	})
}

func (n *node) tick() {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	switch {
	case n.role != leader:
		if now.After(n.electionAt) {
			n.campaign(preCandidate)
		}
	case !n.majority(func(p *progress) bool { return now.Sub(p.heardAt) < 3*n.electionMax }):
		n.stepDown()
	case now.After(n.heartbeatAt):
		n.heartbeatAt = now.Add(n.heartbeat)
		for _, peer := range n.peers {
			n.replicate(peer)
		}
	}
}

func (n *node) observeTerm(term int) {
	if term > n.Term {
		n.ballot = ballot{Term: term}
		n.log.saveBallot(n.ballot)
		n.stepDown()
	}
}

func (n *node) stepDown() {
	if n.role == leader {
		n.resetElectionTimer()
	}
	n.role, n.leader = follower, ""
	for _, done := range n.writes {
		done <- result{Error: "maybe"}
	}
	for _, r := range n.reads {
		r.done <- result{Error: "not-leader"}
	}
	clear(n.writes)
	n.reads = nil
}

// batchProposals lets concurrent writes share one flush of the log.
func (n *node) batchProposals() {
	for first := range n.proposals {
		batch := []proposal{first}
		for range len(n.proposals) {
			batch = append(batch, <-n.proposals)
		}
		n.propose(batch)
	}
}

func (n *node) propose(batch []proposal) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != leader {
		for _, p := range batch {
			p.done <- result{Error: "not-leader"}
		}
		return
	}
	entries := make([]entry, len(batch))
	for i, p := range batch {
		entries[i] = entry{n.log.lastIndex() + 1 + i, n.Term, p.command}
		n.writes[entries[i].Index] = p.done
	}
	n.log.put(entries)
	n.broadcast()
}

// read starts a linearizable read (ReadIndex, thesis §6.4).
func (n *node) read(key string) chan result {
	n.mu.Lock()
	defer n.mu.Unlock()
	done := make(chan result, 1)
	if n.role != leader {
		done <- result{Error: "not-leader"}
		return done
	}
	n.round++
	n.reads = append(n.reads, pendingRead{key, n.round, done})
	n.broadcast()
	return done
}

func (n *node) serveReads() {
	if n.log.termAt(n.commit) != n.Term {
		return
	}
	n.reads = slices.DeleteFunc(n.reads, func(r pendingRead) bool {
		if !n.majority(func(p *progress) bool { return p.round >= r.round }) {
			return false
		}
		r.done <- result{Value: n.machine.Registers[r.key]}
		return true
	})
}

// commitTo applies the entries up to index, and answers the clients that wait for them.
func (n *node) commitTo(index int) {
	for n.commit < index {
		n.commit++
		outcome := n.machine.apply(n.log.at(n.commit))
		if done, waiting := n.writes[n.commit]; waiting {
			done <- outcome
			delete(n.writes, n.commit)
		}
	}
	if n.commit-n.log.snap.Index >= n.snapshotEvery {
		n.compact()
	}
}

func (n *node) compact() {
	if n.commit > n.log.snap.Index {
		n.log.saveSnapshot(snapshot{n.commit, n.log.termAt(n.commit), n.machine.encode()})
	}
}
