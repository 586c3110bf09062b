// Package eraftpb defines TinyKV's Raft messages as plain structs, without protobuf's generated code.
package eraftpb

type MessageType int32

const (
	MessageType_MsgHup MessageType = iota
	MessageType_MsgBeat
	MessageType_MsgPropose
	MessageType_MsgAppend
	MessageType_MsgAppendResponse
	MessageType_MsgRequestVote
	MessageType_MsgRequestVoteResponse
	MessageType_MsgSnapshot
	MessageType_MsgHeartbeat
	MessageType_MsgHeartbeatResponse
)

type Entry struct {
	Term, Index uint64
	Data        []byte
}

type ConfState struct{ Nodes []uint64 }

type SnapshotMetadata struct {
	ConfState   *ConfState
	Index, Term uint64
}

type Snapshot struct {
	Data     []byte
	Metadata *SnapshotMetadata
}

type HardState struct{ Term, Vote, Commit uint64 }

type Message struct {
	MsgType        MessageType
	To, From, Term uint64
	LogTerm, Index uint64 // by MsgType: the entry before Entries, a candidate's last entry, or a match index
	Entries        []*Entry
	Commit         uint64
	Snapshot       *Snapshot
	Reject         bool
}
