package labrpc

import (
	"reflect"
	"time"
)

// A model is a spare instance of the student's Raft, without network or disk. The bridge sends it requests to
// find out what a follower of this implementation replies.
type model struct {
	raft    reflect.Value
	methods methods
	// The model's own peer number, and that of the sender of its requests.
	id, sender int
}

// The cluster of a model. Its numbers are unlikely to occur in a message for another reason.
const (
	modelPeers  = 7
	modelRival  = 4 // a candidate other than the sender
	modelID     = 5
	modelSender = 6
	// A handler that has not returned after this long is taken to hang.
	modelTimeout = 2 * time.Second
)

// A MakeModel creates an instance of the student's Raft. The RPCs that it sends go to handler.
type MakeModel func(peers, me int, handler FakeHandler) reflect.Value

func (s *Server) newModel() model {
	return model{s.Model(modelPeers, modelID, nil), s.methods, modelID, modelSender}
}

// standIn creates a model with the number of a real peer, which can be sent this node's requests unchanged.
// Its cluster has at least one peer besides those two.
func (s *Server) standIn(peer int) model {
	return model{s.Model(len(s.peers)+int(oneIf(len(s.peers) < 3)), peer, nil), s.methods, peer, s.numberOf(s.Me)}
}

// supportRival moves the model to a later term, in which it has voted for a third peer and knows no leader.
func (d model) supportRival() {
	rival := modelRival
	if d.id != modelID || d.sender != modelSender {
		for rival = 0; rival == d.id || rival == d.sender; rival++ {
		}
	}
	d.requestVote(rival, laterTerm)
}

// An exchange is a request to a model and its reply. The reply is the zero reflect.Value if the handler
// panicked, hung or exited its goroutine.
type exchange struct {
	*method
	request, response reflect.Value
	from, to          int
	term              int64 // the receiver's term after the request
}

// How a request's term differs from the model's current term.
const (
	laterTerm   = 1000
	sameTerm    = 0
	earlierTerm = -100
)

// send gives the model a copy of a request, with a term relative to the model's own.
func (d model) send(m *method, args reflect.Value, termOffset int64) exchange {
	done := make(chan exchange, 1)
	go func() {
		e := exchange{method: m, from: d.sender, to: d.id}
		defer func() { recover(); done <- e }()
		e.request, e.term = copyOf(args), number(MethodOf(d.raft, "GetState").Call(nil)[0])
		setNumber(m.inArgs.fields["term"].in(e.request), e.term+termOffset)
		if termOffset > 0 {
			e.term += termOffset
		}
		e.response = call(MethodOf(d.raft, m.name), m.pass(copyOf(e.request).Addr()))
	}()
	select {
	case e := <-done:
		return e
	case <-time.After(modelTimeout):
		return exchange{method: m}
	}
}

func copyOf(message reflect.Value) reflect.Value {
	copied := reflect.New(message.Type())
	unpack(packed(message.Interface()), copied.Interface())
	return copied.Elem()
}

// The log that fill gives to a model. The indexes, the terms and the number of entries in the second append
// all differ, so the value of a field in a reply shows which of them the field repeats.
const (
	modelCommit     = 30
	modelMiddle     = 40
	modelLast       = 60
	modelFirstTerm  = 70
	modelSecondTerm = 80
)

// fill sends the model its log in two appends, and returns the second.
func (d model) fill() exchange {
	d.append(0, 0, modelMiddle, laterTerm)
	return d.append(modelMiddle, modelFirstTerm, modelLast, laterTerm)
}

// append sends the model the entries of its log after previous, up to last.
func (d model) append(previous, previousTerm, last, termOffset int64) exchange {
	entries, commit := []line{}, 0
	for index := previous + 1; index <= last; index++ {
		entries = append(entries, line{"term": modelFirstTerm + (modelSecondTerm-modelFirstTerm)*oneIf(index > modelMiddle), "command": "model"})
	}
	if previous > 0 {
		commit = modelCommit
	}
	request := line{"prevLogIndex": previous, "prevLogTerm": previousTerm, "entries": entries, "leaderCommit": commit}
	return d.sendLine(kindOf("AppendEntries", len(entries)), request, d.sender, termOffset)
}

// load gives a new model the log that response.Log describes. The entries of the snapshot are committed, and
// all get the term of its last entry.
func (d model) load(log []position) {
	var entries []line
	for _, last := range log {
		for int64(len(entries)) < last.Index {
			entries = append(entries, line{"term": last.Term, "command": "model"})
		}
	}
	if len(entries) > 0 {
		d.sendLine("AppendEntries", line{"entries": entries, "leaderCommit": log[0].Index}, d.sender, laterTerm)
	}
}

// requestVote asks for the vote of a model with an empty log, for a candidate whose log is empty too.
func (d model) requestVote(from int, termOffset int64) exchange {
	return d.sendLine("RequestVote", line{}, from, termOffset)
}

func (d model) sendLine(kind string, request line, from int, termOffset int64) exchange {
	m := d.methods.handlerFor(kind)
	e := d.send(m, m.read(fieldsOfLine(textOfLine(request)), from, d.id), termOffset)
	e.from = from
	return e
}

func (d model) stop() {
	if kill := d.raft.MethodByName("Kill"); kill.IsValid() && kill.Type().NumIn() == 0 {
		go kill.Call(nil) // in the background, because a handler that panicked may still hold the lock
	}
}
