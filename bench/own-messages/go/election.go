package main

import (
	"math/rand/v2"
	"time"
)

type voteRequest struct {
	Term                int
	Candidate           string
	LastIndex, LastTerm int
	PreVote             bool // asks whether a vote would be granted, and changes nothing
}

type voteReply struct {
	Term    int
	Granted bool
}

func (n *node) resetElectionTimer() {
	n.electionAt = time.Now().Add(n.electionMin + rand.N(n.electionMax-n.electionMin+1))
}

// campaign starts a round of pre-votes (thesis §9.6) or of real votes.
func (n *node) campaign(as role) {
	n.role, n.leader, n.votes = as, "", map[string]bool{}
	n.resetElectionTimer()
	last := n.log.lastIndex()
	request := voteRequest{n.Term + 1, n.id, last, n.log.termAt(last), as == preCandidate}
	if as == candidate {
		n.ballot = ballot{Term: request.Term, VotedFor: n.id}
		n.log.saveBallot(n.ballot)
		n.electionsStarted++
	}
	term := n.Term
	for _, peer := range n.peers {
		var reply voteReply
		n.call(peer, "vote", request, &reply, func(ok bool) {
			n.observeTerm(reply.Term)
			if ok && reply.Granted && n.role == as && n.Term == term {
				n.countVote(peer)
			}
		})
	}
	n.countVote(n.id)
}

func (n *node) countVote(voter string) {
	n.votes[voter] = true
	switch {
	case len(n.votes) < n.quorum():
	case n.role == preCandidate:
		n.campaign(candidate)
	default:
		n.becomeLeader()
	}
}

func (n *node) becomeLeader() {
	n.role, n.leader = leader, n.id
	n.followers = map[string]*progress{}
	for _, peer := range n.peers {
		n.followers[peer] = &progress{next: n.log.lastIndex() + 1, heardAt: time.Now()}
	}
	n.heartbeatAt = time.Now().Add(n.heartbeat)
	n.log.put([]entry{{Index: n.log.lastIndex() + 1, Term: n.Term}}) // a no-op
	n.broadcast()
}

func (n *node) handleVote(r voteRequest) voteReply {
	n.mu.Lock()
	defer n.mu.Unlock()
	last := n.log.lastIndex()
	lastTerm := n.log.termAt(last)
	upToDate := r.LastTerm > lastTerm || r.LastTerm == lastTerm && r.LastIndex >= last
	if r.PreVote {
		hasLeader := n.role == leader || n.leader != "" && time.Since(n.leaderSeenAt) < n.electionMin
		return voteReply{n.Term, r.Term > n.Term && upToDate && !hasLeader}
	}
	n.observeTerm(r.Term)
	if r.Term < n.Term || !upToDate || n.VotedFor != "" && n.VotedFor != r.Candidate {
		return voteReply{n.Term, false}
	}
	n.VotedFor = r.Candidate
	n.log.saveBallot(n.ballot)
	n.resetElectionTimer()
	return voteReply{n.Term, true}
}
