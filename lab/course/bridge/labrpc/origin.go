package labrpc

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"time"
)

// A position is a log index and term, in the student's numbering.
type position struct{ Index, Term int64 }

// origin holds the index and term that the student's Raft uses for "before the first log entry". docs/rpc.md
// uses index 0 and term 0. Some students use -1 instead, and some use different values in RequestVote and in
// AppendEntries.
var origin Traits

// The time limit for Learn. Any working Raft wins an election within it.
const learnTimeout = 5 * time.Second

// Traits describe the conventions of a student's Raft, which are needed to translate its messages.
type Traits struct {
	Vote, Append position
	// Unread lists the reasons why the lab cannot interpret the messages of the student's Raft.
	Unread []string
}

const traitsFile = "learned.json"

// Learn finds out how a student's Raft numbers its log. It starts an instance with an empty log, and lets
// that instance win an election and send its first entry. It then saves, as Traits, the log index and term
// from the RequestVote and from the AppendEntries. Learn must run in a separate process, because many
// students' Rafts cannot be stopped.
func Learn(data string, makeRaft func(FakeHandler) reflect.Value) error {
	s, isRead := NewServer("", nil), make(chan bool)
	votes, appends := make(chan position, 1), make(chan position, 1)
	raft := makeRaft(func(name string, args, reply reflect.Value) bool {
		<-isRead
		method := s.method(name)
		switch method.call {
		case "RequestVote":
			offer(votes, method.position(args, "lastLog"))
			setNumber(reply.Field(method.inReply["term"]), number(args.Field(method.inArgs["term"])))
			reply.Field(method.inReply["voteGranted"]).SetBool(true)
			return true
		case "AppendEntries":
			if args.Field(method.inArgs["entries"]).Len() > 0 {
				offer(appends, method.position(args, "prevLog"))
			}
		}
		return false
	})
	traits := Traits{Unread: append([]string{}, s.Use(raft)...)}
	close(isRead)
	for timeout := time.Now().Add(learnTimeout); len(traits.Unread) == 0 && time.Now().Before(timeout); time.Sleep(10 * time.Millisecond) {
		raft.MethodByName("Start").Call([]reflect.Value{reflect.ValueOf("first")})
		if len(appends) > 0 {
			traits.Vote, traits.Append = <-votes, <-appends
			break
		}
	}
	text, err := json.Marshal(traits)
	if err == nil {
		err = os.WriteFile(filepath.Join(data, traitsFile), text, 0o644)
	}
	return err
}

// Recall loads the Traits that Learn saved. It returns false if there are none.
func Recall(data string) bool {
	text, err := os.ReadFile(filepath.Join(data, traitsFile))
	return err == nil && json.Unmarshal(text, &origin) == nil
}

func (m *method) position(args reflect.Value, of string) position {
	return position{number(args.Field(m.inArgs[of+"Index"])), number(args.Field(m.inArgs[of+"Term"]))}
}

func offer(positions chan position, value position) {
	select {
	case positions <- value:
	default:
	}
}

// originOf returns the index and term that the student uses for an empty log. They can differ between
// RequestVote and AppendEntries, so the field name jsonName selects the RPC.
func originOf(jsonName string) position {
	if jsonName == "lastLogIndex" || jsonName == "lastLogTerm" {
		return origin.Vote
	}
	return origin.Append
}
