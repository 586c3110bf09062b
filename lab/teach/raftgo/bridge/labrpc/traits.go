package labrpc

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
)

// A position is a log index and term, in the student's numbering.
type position struct{ Index, Term int64 }

// Traits describe the conventions of a student's Raft, which are needed to translate its messages. Learn
// finds them out.
type Traits struct {
	// The index and term that stand for "before the first log entry". docs/reference/rpc.md uses index 0 and term 0.
	// Some students use -1 instead, and some use different values in RequestVote and in AppendEntries.
	Vote, Append position
	// What to add to Append.Index to get the commit index of an empty log. A Raft whose first entry has index 0
	// may count its committed entries instead.
	CommitOffset int64
	Placeholder  *placeholder // nil unless the Raft's heartbeats carry one
	// The position before the first entry in InstallSnapshot. It is learned only if Append.Index is not 0.
	Snapshot *position
	// The method that the Raft calls for each kind of request (see handlerFor), and any others that it calls.
	Handlers       map[string]string
	PreVoteHandler string
	OtherRPCs      []string
	// The meanings of extra fields, by the names of the method and the field.
	Extras map[string]extra
	// The fields of an append that hold its sender ("from") or receiver ("to"), by their words.
	PeerFields map[string]string
	// By method, for replies that have no boolean like success or voteGranted.
	Outcomes        map[string]outcomeField
	Acknowledgement acknowledgement
	PreVote         *preVoteTerms // nil unless the Raft has won an election with pre-votes
	// The experiments with models that contradict the mapping of the fields.
	Doubts []problem
	// The problems that prevent all test cases, and those that prevent only some. lab/teach/raftgo/mapping.ts reads
	// them.
	Fatal, Partial []problem
}

// An outcomeField is a field of a reply, with the values (as JSON) that accept and reject the request.
type outcomeField struct {
	Field              string
	Accepted, Rejected []string
}

var traits Traits

const traitsFile = "learned.json"

// Recall loads the Traits that Learn saved for this node, or else for another node of the same program. It
// returns false if there are none.
func Recall(data string) bool {
	text, err := os.ReadFile(filepath.Join(data, traitsFile))
	if err != nil {
		text, err = os.ReadFile(sharedTraitsPath())
	}
	return err == nil && json.Unmarshal(text, &traits) == nil
}

func saveTraits(data string) error {
	text, err := json.Marshal(traits)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(data, traitsFile), text, 0o644)
}

// sharedTraitsPath returns a path next to the program. It includes the program's checksum, so that a new build
// does not use the traits of an old one. It is empty if the program cannot be read.
func sharedTraitsPath() string {
	program, _ := os.Executable()
	code, err := os.ReadFile(program)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%s-%08x-%s", program, crc32.ChecksumIEEE(code), traitsFile)
}

// shareTraits saves the traits for all nodes of this program. If the program's folder is read-only, each node
// learns them itself.
func shareTraits() {
	path := sharedTraitsPath()
	draft := fmt.Sprint(path, ".", os.Getpid())
	if text, err := json.Marshal(traits); err == nil && path != "" && os.WriteFile(draft, text, 0o644) == nil {
		os.Rename(draft, path)
	}
}

// originOf returns the index and term that the student uses for an empty log. They can differ between
// the RPCs, so the field name jsonName selects one.
func originOf(jsonName string) position {
	if jsonName == "lastLogIndex" || jsonName == "lastLogTerm" {
		return traits.Vote
	}
	if jsonName == "leaderCommit" {
		return position{Index: traits.Append.Index + traits.CommitOffset}
	}
	if jsonName == "lastIncludedIndex" && traits.Snapshot != nil {
		return *traits.Snapshot
	}
	return traits.Append
}
