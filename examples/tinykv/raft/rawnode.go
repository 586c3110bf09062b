package raft

import pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

// Ready holds the state that the service must persist. Afterwards the service sends the messages and applies
// the committed entries.
type Ready struct {
	pb.HardState
	Entries          []pb.Entry
	Snapshot         pb.Snapshot
	CommittedEntries []pb.Entry
	Messages         []pb.Message
}

type RawNode struct {
	Raft  *Raft
	saved pb.HardState
}

func NewRawNode(config *Config) (*RawNode, error) {
	r := newRaft(config)
	return &RawNode{r, r.hardState()}, nil
}

func (rn *RawNode) Tick() { rn.Raft.tick() }

func (rn *RawNode) Propose(data []byte) error {
	return rn.Raft.Step(pb.Message{MsgType: pb.MessageType_MsgPropose, Entries: []*pb.Entry{{Data: data}}})
}

func (rn *RawNode) Step(m pb.Message) error { return rn.Raft.Step(m) }

func (rn *RawNode) HasReady() bool {
	log := rn.Raft.RaftLog
	return len(rn.Raft.msgs) > 0 || log.stabled < log.LastIndex() || log.applied < log.committed || log.pendingSnapshot != nil ||
		rn.Raft.hardState() != rn.saved
}

func (rn *RawNode) Ready() Ready {
	log := rn.Raft.RaftLog
	ready := Ready{
		Entries: log.between(log.stabled, log.LastIndex()), CommittedEntries: log.between(log.applied, log.committed), Messages: rn.Raft.msgs,
	}
	if state := rn.Raft.hardState(); state != rn.saved {
		ready.HardState = state
	}
	if log.pendingSnapshot != nil {
		ready.Snapshot = *log.pendingSnapshot
	}
	return ready
}

// Advance is called after the service has processed a Ready.
func (rn *RawNode) Advance(Ready) {
	log := rn.Raft.RaftLog
	log.stabled, log.applied, log.pendingSnapshot = log.LastIndex(), log.committed, nil
	rn.saved, rn.Raft.msgs = rn.Raft.hardState(), nil
	log.maybeCompact()
}
