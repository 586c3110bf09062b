package raft

import (
	"encoding/json"
	"runtime"

	"bridge/eraftpb"
)

// Message carries the original TinyKV message inside an RPC between two student nodes. This preserves any
// fields that the student added. The RPC also has the fields of Figure 2, so some values appear twice. For
// those values, both the receiver and the lab use the Figure 2 field.
type Message struct{ eraftpb.Message }

func (m Message) GobEncode() ([]byte, error) { return json.Marshal(m.Message) }

func (m *Message) GobDecode(text []byte) error { return json.Unmarshal(text, &m.Message) }

// Entry is a log entry. The command of a no-op is nil.
type Entry struct {
	Term, Index uint64
	Command     interface{}
}

type RequestVoteArgs struct {
	Term                      uint64
	CandidateId               int
	LastLogIndex, LastLogTerm uint64
	Message                   Message
}

type RequestVoteReply struct {
	Term        uint64
	VoteGranted bool
	Message     Message
}

// AppendEntriesArgs is also used for TinyKV's MsgHeartbeat, which has no previous log index or term. The lab
// therefore sees a heartbeat as an AppendEntries with no entries and prevLogIndex 0.
type AppendEntriesArgs struct {
	Term                      uint64
	LeaderId                  int
	PrevLogIndex, PrevLogTerm uint64
	Entries                   []Entry
	LeaderCommit              uint64
	Message                   Message
}

type InstallSnapshotArgs struct {
	Term                                uint64
	LeaderId                            int
	LastIncludedIndex, LastIncludedTerm uint64
	Data                                []byte
	Message                             Message
}

// Reply is the response to AppendEntries and InstallSnapshot.
type Reply struct {
	Term    uint64
	Success bool
	// MatchIndex is set if the follower acknowledges less than the whole append. As in etcd, a follower may
	// respond to an append that begins below its commit index with that index, and ignore the entries.
	MatchIndex uint64
	Message    Message
}

// Other carries a request or response that Figure 2 does not define, such as a student's own pre-vote.
type Other struct {
	From    int
	Message Message
}

// Deliver handles messages that Figure 2 does not define. Only student nodes exchange them. Deliver needs a
// return value, because labrpc tries to map any handler without one to an RPC of Figure 2.
func (rf *Raft) Deliver(args, reply *Other) bool {
	response := rf.step(uint64(args.From)+1, args.Message.Message)
	if response != nil {
		reply.Message = Message{*response}
	}
	return response != nil
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	message := args.Message.Message
	message.MsgType, message.Term = eraftpb.MessageType_MsgRequestVote, args.Term
	message.Index, message.LogTerm = args.LastLogIndex, args.LastLogTerm
	response := rf.handleRequest(args.CandidateId, message)
	*reply = RequestVoteReply{response.Term, agrees(response, args.Term), Message{response}}
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *Reply) {
	message := args.Message.Message
	message.Term, message.Commit = args.Term, args.LeaderCommit
	if message.MsgType != eraftpb.MessageType_MsgHeartbeat {
		message.MsgType, message.Index, message.LogTerm = eraftpb.MessageType_MsgAppend, args.PrevLogIndex, args.PrevLogTerm
	}
	entries := messageEntries(args.Entries)
	for i := range entries {
		message.Entries = append(message.Entries, &entries[i])
	}
	response := rf.handleRequest(args.LeaderId, message)
	*reply = Reply{Term: response.Term, Success: agrees(response, args.Term), Message: Message{response}}
	// As in etcd, a follower may send an earlier leader an empty response, which acknowledges nothing.
	if term, _ := rf.GetState(); uint64(term) > args.Term && (response.Index == 0 || len(entries) == 0) {
		reply.Success = false
	}
	if response.Index < args.PrevLogIndex+uint64(len(entries)) {
		reply.MatchIndex = response.Index
	}
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *Reply) {
	message := args.Message.Message
	message.MsgType, message.Term = eraftpb.MessageType_MsgSnapshot, args.Term
	message.Snapshot = rf.disk.snapshotAt(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
	response := rf.handleRequest(args.LeaderId, message)
	*reply = Reply{Term: response.Term, Success: agrees(response, args.Term), Message: Message{response}}
}

func isResponse(kind eraftpb.MessageType) bool {
	return kind == eraftpb.MessageType_MsgAppendResponse || kind == eraftpb.MessageType_MsgRequestVoteResponse ||
		kind == eraftpb.MessageType_MsgHeartbeatResponse
}

// agrees reports whether the response accepts a request that was sent in the given term. A response with a
// higher term counts as a rejection even if Reject is false, because many student solutions do not set Reject
// in that case.
func agrees(response eraftpb.Message, term uint64) bool {
	return !response.Reject && response.Term <= term
}

// handleRequest passes a peer's request to the student's Raft and returns the response. If there is no
// response, it exits the handler's goroutine, so the peer receives nothing.
func (rf *Raft) handleRequest(peer int, message eraftpb.Message) eraftpb.Message {
	from := uint64(peer) + 1
	if from == rf.me { // a model (labrpc/model.go) can get a request under its own id; many Rafts ignore those, so use another id
		from = from%uint64(len(rf.peers)) + 1
	}
	if response := rf.step(from, message); response != nil {
		return *response
	}
	if message.MsgType == eraftpb.MessageType_MsgSnapshot { // some solutions do not respond to a snapshot, so build the response of Figure 2, which has only the term
		term, _ := rf.GetState()
		return eraftpb.Message{Term: uint64(term)}
	}
	runtime.Goexit()
	panic("unreachable")
}

func (rf *Raft) step(from uint64, message eraftpb.Message) *eraftpb.Message {
	rf.lock.Lock()
	defer rf.lock.Unlock()
	message.From, message.To = from, rf.me
	rf.node.Step(message) // the error is ignored, because Step fails only for client proposals
	return rf.processReady(from)
}

// send converts a message to an RPC and sends it asynchronously. The caller holds the lock.
func (rf *Raft) send(message eraftpb.Message) {
	me, to := int(rf.me)-1, message.To
	if to < 1 || to > uint64(len(rf.peers)) {
		return // TinyKV's store also drops messages to unknown peers
	}
	whole := Message{message}
	whole.Entries, whole.Snapshot = nil, nil
	switch message.MsgType {
	case eraftpb.MessageType_MsgRequestVote:
		args := RequestVoteArgs{message.Term, me, message.Index, message.LogTerm, whole}
		go func() {
			var reply RequestVoteReply
			if rf.peers[to-1].Call("Raft.RequestVote", &args, &reply) {
				rf.handleResponse(to, eraftpb.MessageType_MsgRequestVoteResponse, Reply{Term: reply.Term, Success: reply.VoteGranted, Message: reply.Message}, 0)
			}
		}()
	case eraftpb.MessageType_MsgHeartbeat:
		args := AppendEntriesArgs{Term: message.Term, LeaderId: me, LeaderCommit: message.Commit, Message: whole}
		go rf.callFollower(to, "Raft.AppendEntries", &args, eraftpb.MessageType_MsgHeartbeatResponse, 0)
	case eraftpb.MessageType_MsgAppend:
		before := int(message.Index)
		if before < 0 { // some solutions underflow the index, and then send all entries
			before = 0
		}
		args := AppendEntriesArgs{message.Term, me, uint64(before), message.LogTerm, nil, message.Commit, whole}
		// Some student solutions send an entry twice, once from disk and once from memory. Remove such
		// duplicates, because the lab derives an entry's log index from its offset in the list.
		for _, entry := range message.Entries {
			if at := int(entry.Index) - before - 1; at >= 0 && at < len(args.Entries) {
				args.Entries[at] = entryOf(*entry)
			} else if at >= 0 {
				args.Entries = append(args.Entries, entryOf(*entry))
			}
		}
		last := uint64(before + len(args.Entries))
		go rf.callFollower(to, "Raft.AppendEntries", &args, eraftpb.MessageType_MsgAppendResponse, last)
	case eraftpb.MessageType_MsgSnapshot:
		metadata := message.Snapshot.Metadata
		args := InstallSnapshotArgs{message.Term, me, metadata.Index, metadata.Term, message.Snapshot.Data, whole}
		go rf.callFollower(to, "Raft.InstallSnapshot", &args, eraftpb.MessageType_MsgAppendResponse, metadata.Index)
	default:
		args := Other{me, Message{message}}
		go func() {
			var reply Other
			if rf.peers[to-1].Call("Raft.Deliver", &args, &reply) && isResponse(reply.Message.MsgType) {
				rf.step(to, reply.Message.Message)
			}
		}()
	}
}

func (rf *Raft) callFollower(to uint64, call string, args interface{}, kind eraftpb.MessageType, last uint64) {
	var reply Reply
	if rf.peers[to-1].Call(call, args, &reply) {
		reply.Success = reply.Success || call == "Raft.InstallSnapshot" // in Figure 2, the response to InstallSnapshot has no success field
		rf.handleResponse(to, kind, reply, last)
	}
}

// handleResponse passes a response to the student's Raft. On success, the peer's log matches the leader's up
// to index last.
func (rf *Raft) handleResponse(from uint64, kind eraftpb.MessageType, reply Reply, last uint64) {
	message := reply.Message.Message
	if message.MsgType == eraftpb.MessageType_MsgHup { // MsgHup is the zero value: a fake peer of the lab sent no TinyKV message, so build one
		message.Reject = !reply.Success
		if reply.Success {
			message.Index = last
		}
	}
	message.MsgType, message.Term = kind, reply.Term
	rf.step(from, message)
}
