// Package raft is a correct solution of the Raft part of TinyKV's course.
package raft

import (
	"errors"
	"math/rand"
	"sort"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

const None uint64 = 0

type StateType uint64

const (
	StateFollower StateType = iota
	StateCandidate
	StateLeader
)

var ErrProposalDropped = errors.New("this node is not the leader")

type Config struct {
	ID                          uint64
	peers                       []uint64
	ElectionTick, HeartbeatTick int
	Storage                     Storage
	Applied                     uint64
}

// Progress holds a follower's matchIndex and nextIndex.
type Progress struct{ Match, Next uint64 }

type Raft struct {
	id, Term, Vote, Lead                            uint64
	State                                           StateType
	RaftLog                                         *RaftLog
	Prs                                             map[uint64]*Progress
	votes                                           map[uint64]bool
	msgs                                            []pb.Message
	electionTick, heartbeatTick, elapsed, timeoutAt int
}

func newRaft(c *Config) *Raft {
	r := &Raft{id: c.ID, RaftLog: newLog(c.Storage), Prs: map[uint64]*Progress{}, electionTick: c.ElectionTick, heartbeatTick: c.HeartbeatTick}
	state, configuration, err := c.Storage.InitialState()
	check(err)
	for _, id := range append(configuration.Nodes, c.peers...) {
		r.Prs[id] = &Progress{}
	}
	r.becomeFollower(state.Term, None)
	r.Vote = state.Vote
	r.RaftLog.commitUpTo(state.Commit)
	r.RaftLog.applied = max(r.RaftLog.applied, c.Applied)
	return r
}

func (r *Raft) hardState() pb.HardState {
	return pb.HardState{Term: r.Term, Vote: r.Vote, Commit: r.RaftLog.committed}
}

func (r *Raft) tick() {
	r.elapsed++
	if r.State == StateLeader && r.elapsed >= r.heartbeatTick {
		r.Step(pb.Message{MsgType: pb.MessageType_MsgBeat})
	} else if r.State != StateLeader && r.elapsed >= r.timeoutAt {
		r.Step(pb.Message{MsgType: pb.MessageType_MsgHup})
	}
}

func (r *Raft) resetElectionTimer() {
	r.elapsed, r.timeoutAt = 0, r.electionTick+rand.Intn(r.electionTick)
}

func (r *Raft) becomeFollower(term, lead uint64) {
	if term > r.Term {
		r.Term, r.Vote = term, None
	}
	r.State, r.Lead = StateFollower, lead
	r.resetElectionTimer()
}

func (r *Raft) becomeCandidate() {
	r.becomeFollower(r.Term+1, None)
	r.State, r.Vote, r.votes = StateCandidate, r.id, map[uint64]bool{r.id: true}
}

func (r *Raft) becomeLeader() {
	r.State, r.Lead, r.elapsed = StateLeader, r.id, 0
	for _, progress := range r.Prs {
		*progress = Progress{0, r.RaftLog.LastIndex() + 1}
	}
	r.propose(&pb.Entry{}) // a no-op: committing an entry of its own term also commits all earlier ones (§5.4.2)
}

// Step handles a local message or a message from a peer. Local messages have no term.
func (r *Raft) Step(m pb.Message) error {
	if m.Term > r.Term {
		r.becomeFollower(m.Term, None)
	}
	isOld := m.Term < r.Term
	switch m.MsgType {
	case pb.MessageType_MsgHup:
		r.becomeCandidate()
		last := r.RaftLog.LastIndex()
		term, _ := r.RaftLog.Term(last)
		r.toOthers(func(id uint64) {
			r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVote, To: id, Index: last, LogTerm: term})
		})
		r.countVotes()
	case pb.MessageType_MsgBeat:
		r.elapsed = 0
		r.toOthers(func(id uint64) {
			r.send(pb.Message{MsgType: pb.MessageType_MsgHeartbeat, To: id, Commit: min(r.Prs[id].Match, r.RaftLog.committed)})
		})
	case pb.MessageType_MsgPropose:
		if r.State != StateLeader {
			return ErrProposalDropped
		}
		r.propose(m.Entries...)
	case pb.MessageType_MsgRequestVote:
		r.handleRequestVote(m, isOld)
	case pb.MessageType_MsgAppend, pb.MessageType_MsgHeartbeat, pb.MessageType_MsgSnapshot:
		response := pb.Message{MsgType: pb.MessageType_MsgAppendResponse, To: m.From, Reject: isOld}
		if !isOld {
			r.becomeFollower(m.Term, m.From)
			r.follow(m, &response)
		}
		r.send(response)
	case pb.MessageType_MsgRequestVoteResponse:
		if !isOld && r.State == StateCandidate {
			r.votes[m.From] = !m.Reject
			r.countVotes()
		}
	case pb.MessageType_MsgAppendResponse, pb.MessageType_MsgHeartbeatResponse:
		if !isOld && r.State == StateLeader {
			r.lead(m)
		}
	}
	return nil
}

func (r *Raft) send(m pb.Message) {
	m.From, m.Term = r.id, r.Term
	r.msgs = append(r.msgs, m)
}

func (r *Raft) toOthers(do func(id uint64)) {
	for id := range r.Prs {
		if id != r.id {
			do(id)
		}
	}
}

func (r *Raft) countVotes() {
	granted := 0
	for _, isGranted := range r.votes {
		if isGranted {
			granted++
		}
	}
	if granted > len(r.Prs)/2 {
		r.becomeLeader()
	}
}

func (r *Raft) handleRequestVote(m pb.Message, isOld bool) {
	last := r.RaftLog.LastIndex()
	term, _ := r.RaftLog.Term(last)
	isCurrent := m.LogTerm > term || m.LogTerm == term && m.Index >= last
	isGranted := !isOld && isCurrent && (r.Vote == None || r.Vote == m.From)
	if isGranted {
		r.Vote = m.From
		r.resetElectionTimer()
	}
	r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVoteResponse, To: m.From, Reject: !isGranted})
}

// follow handles a message from the leader, and sets the match index or rejection in the response.
func (r *Raft) follow(m pb.Message, response *pb.Message) {
	switch m.MsgType {
	case pb.MessageType_MsgHeartbeat:
		response.MsgType = pb.MessageType_MsgHeartbeatResponse
		r.RaftLog.commitUpTo(m.Commit)
	case pb.MessageType_MsgSnapshot:
		r.handleSnapshot(m.Snapshot)
		response.Index = r.RaftLog.committed
	case pb.MessageType_MsgAppend:
		// Entries in the snapshot are committed, so they match every leader's log and need no check.
		if m.Index >= r.RaftLog.start() && !r.RaftLog.has(m.Index, m.LogTerm) {
			response.Reject, response.Index = true, min(m.Index-1, r.RaftLog.LastIndex())
			return
		}
		r.RaftLog.take(m.Entries)
		response.Index = m.Index + uint64(len(m.Entries))
		r.RaftLog.commitUpTo(min(m.Commit, response.Index))
	}
}

func (r *Raft) handleSnapshot(snapshot *pb.Snapshot) {
	metadata, log := snapshot.Metadata, r.RaftLog
	if metadata.Index <= log.committed {
		return
	}
	if !log.has(metadata.Index, metadata.Term) { // otherwise the log already contains the snapshot's entries
		log.entries, log.pendingSnapshot = []pb.Entry{{Index: metadata.Index, Term: metadata.Term}}, snapshot
		log.applied, log.stabled = metadata.Index, metadata.Index
	}
	log.committed = metadata.Index
}

func (r *Raft) propose(entries ...*pb.Entry) {
	for _, entry := range entries {
		r.RaftLog.entries = append(r.RaftLog.entries, pb.Entry{Term: r.Term, Index: r.RaftLog.LastIndex() + 1, Data: entry.Data})
	}
	r.commit()
	r.toOthers(r.sendAppend)
}

// sendAppend sends a follower all entries from its nextIndex on, or the snapshot if they are compacted.
func (r *Raft) sendAppend(to uint64) {
	log, before := r.RaftLog, r.Prs[to].Next-1
	if before < log.start() {
		if snapshot, err := log.storage.Snapshot(); err == nil {
			r.send(pb.Message{MsgType: pb.MessageType_MsgSnapshot, To: to, Snapshot: &snapshot})
		}
		return
	}
	term, _ := log.Term(before)
	message := pb.Message{MsgType: pb.MessageType_MsgAppend, To: to, Index: before, LogTerm: term, Commit: log.committed}
	for _, entry := range log.between(before, log.LastIndex()) {
		own := entry
		message.Entries = append(message.Entries, &own)
	}
	r.send(message)
}

// lead updates a follower's progress from its response.
func (r *Raft) lead(m pb.Message) {
	progress := r.Prs[m.From]
	switch {
	case m.Reject:
		progress.Next = max(progress.Match, min(m.Index, progress.Next-1)) + 1
		r.sendAppend(m.From)
	case m.MsgType == pb.MessageType_MsgHeartbeatResponse:
		if progress.Match < r.RaftLog.LastIndex() {
			r.sendAppend(m.From)
		}
	case m.Index > progress.Match:
		*progress = Progress{m.Index, m.Index + 1}
		if r.commit() {
			r.toOthers(r.sendAppend)
		}
	}
}

// commit advances the commit index to the highest index stored on a majority, if that entry is of the current
// term.
func (r *Raft) commit() bool {
	r.Prs[r.id].Match = r.RaftLog.LastIndex()
	var matches []uint64
	for _, progress := range r.Prs {
		matches = append(matches, progress.Match)
	}
	sort.Slice(matches, func(i, j int) bool { return matches[i] < matches[j] })
	majority := matches[(len(matches)-1)/2]
	if majority <= r.RaftLog.committed || !r.RaftLog.has(majority, r.Term) {
		return false
	}
	r.RaftLog.committed = majority
	return true
}
