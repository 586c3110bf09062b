package labrpc

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// A position is a log index and term, in the student's numbering.
type position struct{ Index, Term int64 }

// Traits describe the conventions of a student's Raft, which are needed to translate its messages. Learn
// finds them out.
type Traits struct {
	// The index and term that stand for "before the first log entry". docs/rpc.md uses index 0 and term 0.
	// Some students use -1 instead, and some use different values in RequestVote and in AppendEntries.
	Vote, Append position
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
	// The problems that prevent all test cases, and those that prevent only some. lab/course/mapping.ts reads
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

// Recall loads the Traits that Learn saved. It returns false if there are none.
func Recall(data string) bool {
	text, err := os.ReadFile(filepath.Join(data, traitsFile))
	return err == nil && json.Unmarshal(text, &traits) == nil
}

func saveTraits(data string) error {
	text, err := json.Marshal(traits)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(data, traitsFile), text, 0o644)
}

// originOf returns the index and term that the student uses for an empty log. They can differ between
// RequestVote and AppendEntries, so the field name jsonName selects the RPC.
func originOf(jsonName string) position {
	if jsonName == "lastLogIndex" || jsonName == "lastLogTerm" {
		return traits.Vote
	}
	return traits.Append
}
