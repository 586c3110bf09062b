package labrpc

import (
	"encoding/json"
	"reflect"
	"sync"
)

// models supply the response fields that the lab's fake followers omit. A fake follower sends only the fields
// of Figure 2, but a student's leader may expect more, such as XTerm, ConflictIndex or an error name. Those
// values are taken from a model: a separate instance of the student's Raft that acts as a follower.
type models struct {
	sync.Mutex
	// A follower with an empty log, used to generate rejections. These rejections make the leader resend from
	// the first entry, which is safe whatever the real follower's log contains.
	empty reflect.Value
	// The template for successful replies: a follower's reply to an append of the entries 1 to acceptedIndex.
	accepted reflect.Value
}

const acceptedIndex = 3

// decodeResponse fills in the student's reply from a peer's response, and reports whether it could.
func (s *Server) decodeResponse(m *method, text []byte, args reflect.Value, reply interface{}) bool {
	var response struct {
		Gob                  []byte
		Term                 int64
		VoteGranted, Success bool
	}
	if json.Unmarshal(text, &response) != nil {
		return false
	}
	if response.Gob != nil {
		return unpack(response.Gob, reply)
	}
	if m.call == "" {
		return false
	}
	to := reflect.New(m.reply).Elem()
	if requestTerm := number(args.Field(m.inArgs["term"])); response.Term <= requestTerm {
		s.fillFromModel(m, args, response.Success, to)
	}
	for jsonName, at := range m.inReply {
		switch jsonName {
		case "term":
			setNumber(to.Field(at), response.Term)
		case "voteGranted":
			to.Field(at).SetBool(response.VoteGranted)
		case "success":
			to.Field(at).SetBool(response.Success)
		}
	}
	// Copy the reply through gob as the course's network does, so that zero values do not overwrite the
	// caller's fields. Some student solutions rely on that.
	return unpack(packed(to.Interface()), reply)
}

func (s *Server) fillFromModel(m *method, args reflect.Value, isSuccess bool, to reflect.Value) {
	s.models.Lock()
	defer s.models.Unlock()
	switch {
	case m.call == "InstallSnapshot":
		model := s.Model(nil)
		defer stopModel(model)
		if modelReply := m.callModel(model, args); modelReply.IsValid() {
			to.Set(modelReply)
		}
	case m.call == "AppendEntries" && isSuccess:
		s.accept(m, args, to)
	case m.call == "AppendEntries":
		if !s.models.empty.IsValid() {
			s.models.empty = s.Model(nil)
		}
		without := reflect.New(m.args).Elem()
		without.Set(args)
		without.Field(m.inArgs["entries"]).Set(reflect.Zero(args.Field(m.inArgs["entries"]).Type()))
		if modelReply := m.callModel(s.models.empty, without); modelReply.IsValid() && !modelReply.Field(m.inReply["success"]).Bool() {
			to.Set(modelReply)
		}
	}
}

// accept builds a successful AppendEntries reply from a template. Log indexes in the reply are adjusted to
// this request, because some students' leaders take the match index from the reply.
func (s *Server) accept(m *method, args reflect.Value, to reflect.Value) {
	if !s.models.accepted.IsValid() {
		model := s.Model(nil)
		defer stopModel(model)
		first := reflect.New(m.args).Elem()
		setNumber(first.Field(m.inArgs["prevLogIndex"]), origin.Append.Index)
		setNumber(first.Field(m.inArgs["prevLogTerm"]), origin.Append.Term)
		entries := first.Field(m.inArgs["entries"])
		entries.Set(reflect.MakeSlice(entries.Type(), acceptedIndex, acceptedIndex))
		for i := 0; i < acceptedIndex; i++ {
			m.setEntry(entries.Index(i), int64(i+1), 1, nil)
		}
		if s.models.accepted = m.callModel(model, first); !s.models.accepted.IsValid() {
			s.models.accepted = reflect.New(m.reply).Elem()
		}
	}
	to.Set(s.models.accepted)
	last := number(args.Field(m.inArgs["prevLogIndex"])) + int64(args.Field(m.inArgs["entries"]).Len())
	moveIndexes(to, last)
}

func moveIndexes(reply reflect.Value, last int64) {
	for i := 0; i < reply.NumField(); i++ {
		field := reply.Field(i)
		if field.Kind() == reflect.Struct {
			moveIndexes(field, last)
		} else if isNumber(field.Type()) && field.CanSet() {
			if beyond := number(field) - acceptedIndex - origin.Append.Index; beyond == 0 || beyond == 1 {
				setNumber(field, last+beyond)
			}
		}
	}
}

// callModel sends a request to a model (a spare instance of the student's Raft). The request gets a term
// above the model's term, so that the model does not reject it as stale. The result is the zero reflect.Value
// if the handler panics or exits its goroutine.
func (m *method) callModel(model, args reflect.Value) (reply reflect.Value) {
	done := make(chan bool)
	go func() {
		defer close(done)
		defer func() { recover() }()
		request := reflect.New(m.args)
		request.Elem().Set(args)
		term := model.MethodByName("GetState").Call(nil)[0]
		setNumber(request.Elem().Field(m.inArgs["term"]), number(term)+1000)
		reply = call(model.MethodByName(m.name), m.pass(request))
	}()
	<-done
	return reply
}

func stopModel(model reflect.Value) {
	if kill := model.MethodByName("Kill"); kill.IsValid() {
		kill.Call(nil)
	}
}
