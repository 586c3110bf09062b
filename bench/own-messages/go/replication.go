package main

import "time"

const maxBatch = 32

// progress is what a leader knows about one follower.
type progress struct {
	next, match int
	round       int  // the latest read round that the follower has answered
	busy        bool // a request that may carry data is under way
	heardAt     time.Time
}

// appendRequest is a heartbeat, or carries either entries or a snapshot that ends at PrevIndex.
type appendRequest struct {
	Term                int
	Leader              string
	PrevIndex, PrevTerm int
	Commit              int
	Entries             []entry
	Snapshot            *snapshot
}

type appendReply struct {
	Term    int
	Success bool
	Next    int // where to continue after a mismatch
}

func (n *node) broadcast() {
	for _, peer := range n.peers {
		if !n.followers[peer].busy {
			n.replicate(peer)
		}
	}
	n.advance()
}

// replicate sends a follower the missing data, or only a heartbeat if that follower is busy.
func (n *node) replicate(peer string) {
	p, round := n.followers[peer], n.round
	prev := max(p.next-1, n.log.snap.Index)
	request := appendRequest{Term: n.Term, Leader: n.id, PrevIndex: prev, PrevTerm: n.log.termAt(prev), Commit: n.commit}
	withData := !p.busy
	p.busy = true
	if withData && p.next <= n.log.snap.Index {
		request.Snapshot = new(n.log.snap)
	} else if withData {
		for i := prev + 1; i <= min(n.log.lastIndex(), prev+maxBatch); i++ {
			request.Entries = append(request.Entries, n.log.at(i))
		}
	}
	var reply appendReply
	n.call(peer, "append", request, &reply, func(ok bool) {
		if withData {
			p.busy = false
		}
		n.observeTerm(reply.Term)
		if !ok || n.role != leader || n.Term != request.Term {
			return
		}
		p.heardAt, p.round = time.Now(), max(p.round, round)
		if reply.Success {
			end := request.PrevIndex + len(request.Entries)
			p.match, p.next = max(p.match, end), max(p.next, end+1)
		} else {
			p.next = min(p.next, reply.Next)
		}
		if !p.busy && (p.next <= n.log.lastIndex() || p.round < n.round) {
			n.replicate(peer)
		}
		n.advance()
	})
}

// advance commits entries and answers reads, as far as the followers' replies allow.
func (n *node) advance() {
	for i := n.log.lastIndex(); i > n.commit; i-- {
		if n.log.termAt(i) == n.Term && n.majority(func(p *progress) bool { return p.match >= i }) {
			n.commitTo(i)
			break
		}
	}
	n.serveReads()
}

func (n *node) handleAppend(r appendRequest) appendReply {
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.Term < n.Term {
		return appendReply{Term: n.Term}
	}
	n.observeTerm(r.Term)
	n.role, n.leader, n.leaderSeenAt = follower, r.Leader, time.Now()
	defer n.resetElectionTimer()

	if r.Snapshot != nil && r.Snapshot.Index > n.commit {
		n.log.saveSnapshot(*r.Snapshot)
		n.machine, n.commit = restoreMachine(r.Snapshot.State), r.Snapshot.Index
		n.snapshotsInstalled++
	}
	// Compacted entries are committed, and therefore match the leader's.
	if r.PrevIndex > n.log.snap.Index && n.log.termAt(r.PrevIndex) != r.PrevTerm {
		return appendReply{Term: n.Term, Next: n.retryIndex(r.PrevIndex)}
	}
	for i, e := range r.Entries {
		if e.Index > n.log.snap.Index && n.log.termAt(e.Index) != e.Term {
			n.log.put(r.Entries[i:])
			break
		}
	}
	n.commitTo(min(r.Commit, r.PrevIndex+len(r.Entries)))
	return appendReply{Term: n.Term, Success: true}
}

// retryIndex lets the leader skip a whole conflicting term in one step.
func (n *node) retryIndex(index int) int {
	if index > n.log.lastIndex() {
		return n.log.lastIndex() + 1
	}
	for index > n.commit+1 && n.log.termAt(index-1) == n.log.termAt(index) {
		index--
	}
	return index
}
