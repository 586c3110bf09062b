package labrpc

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"time"
)

// A place in the log, as the student's code counts.
type place struct{ Index, Term int64 }

// origin is the place before the first entry. On the wire it is 0 in term 0. Here it may be -1 in term -1, and not the same in every call.
var origin Traits

// Every student's Raft wins an election by then, if it can.
const electionWithin = 5 * time.Second

// Traits are what the node has to know of a student's Raft before it can be asked anything.
type Traits struct {
	Vote, Append place
	// Unread is what keeps the lab from reading its messages.
	Unread []string
}

const traitsFile = "learned.json"

// Learn lets a Raft with an empty log win an election and send its first entry, and writes down both places. It needs a process of its own, since
// many students' Rafts cannot be stopped.
func Learn(data string, makeRaft func(Answer) reflect.Value) error {
	s, isRead := NewServer("", nil), make(chan bool)
	votes, appends := make(chan place, 1), make(chan place, 1)
	raft := makeRaft(func(name string, args, reply reflect.Value) bool {
		<-isRead
		method := s.method(name)
		switch method.call {
		case "RequestVote":
			offer(votes, method.place(args, "lastLog"))
			setNumber(reply.Field(method.inReply["term"]), number(args.Field(method.inArgs["term"])))
			reply.Field(method.inReply["voteGranted"]).SetBool(true)
			return true
		case "AppendEntries":
			if args.Field(method.inArgs["entries"]).Len() > 0 {
				offer(appends, method.place(args, "prevLog"))
			}
		}
		return false
	})
	traits := Traits{Unread: append([]string{}, s.Use(raft)...)}
	close(isRead)
	for timeout := time.Now().Add(electionWithin); len(traits.Unread) == 0 && time.Now().Before(timeout); time.Sleep(10 * time.Millisecond) {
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

// Recall is false if nothing was learned yet.
func Recall(data string) bool {
	text, err := os.ReadFile(filepath.Join(data, traitsFile))
	return err == nil && json.Unmarshal(text, &origin) == nil
}

func (m *method) place(args reflect.Value, of string) place {
	return place{number(args.Field(m.inArgs[of+"Index"])), number(args.Field(m.inArgs[of+"Term"]))}
}

func offer(places chan place, value place) {
	select {
	case places <- value:
	default:
	}
}

// originOf is the place that a part of a call counts from.
func originOf(wire string) place {
	if wire == "lastLogIndex" || wire == "lastLogTerm" {
		return origin.Vote
	}
	return origin.Append
}
