package labrpc

import (
	"encoding/base64"
	"encoding/json"
	"log"
	"reflect"
	"strings"
	"sync"
	"time"
)

// Server lets peers call the methods of the student's Raft.
type Server struct {
	Me    string
	peers []string // indexed by the student's peer numbers
	// OnLeader is called for each request which shows that its sender leads a term.
	OnLeader func(leader string, term int)
	// OnSnapshot is called with bytes that contain a leader's snapshot, before the student's Raft receives it.
	OnSnapshot func(data []byte)
	// Term returns the node's current term.
	Term func() int
	// LedTerm returns the latest term in which the node was seen to lead, without calling the student's code.
	LedTerm func() int
	// OnRequest is called before the student's Raft handles a request from another student node. The function
	// that it returns is called when the handler has returned.
	OnRequest func() (onResponse func())
	Model     MakeModel

	ready     chan bool // closed once Use has set raft
	raft      reflect.Value
	methods   methods
	unmapped  string // if set, why the lab can read none of the node's messages, which are then sent as gob only
	chunks    chunks
	templates templates
}

// NewServer creates a server without a Raft, because the ClientEnds must exist before the student's Make is
// called.
func NewServer(me string, peers []string) *Server {
	return &Server{
		Me: me, peers: peers, OnSnapshot: func([]byte) {}, OnRequest: func() func() { return func() {} },
		ready: make(chan bool), templates: newTemplates(),
	}
}

// Use sets the student's Raft that handles requests, and unblocks the RPCs that were waiting for it. If the
// lab cannot interpret that Raft's messages, it returns the reason.
func (s *Server) Use(raft reflect.Value) string {
	defer close(s.ready)
	s.raft, s.methods = raft, readMethods(raft.Type())
	fatal, _ := s.methods.problems()
	s.unmapped = describe(fatal)
	return s.unmapped
}

// numberOf returns the student's number for a peer.
func (s *Server) numberOf(peer string) int {
	for i, name := range s.peers {
		if name == peer {
			return i
		}
	}
	return 0
}

// method returns the description of the named RPC handler, or a placeholder if the name is unknown. While the
// student's Make is still running, all names are unknown.
func (s *Server) method(name string) *method {
	if found := s.methods[name]; found != nil {
		return found
	}
	return &method{name: name}
}

// An envelope holds the fields of a request line that the server needs, whatever the RPC.
type envelope struct {
	Type, From, Method, GobFrom string
	ID                          int64
	Term, PrevLogIndex          int64
	Entries                     []struct{}
	Gob                         []byte
	PreVote                     bool
	LedTerm                     int64 // set in place of Term if the request could not be mapped
}

func envelopeOf(fields map[string]json.RawMessage) envelope {
	gob, _ := base64.StdEncoding.DecodeString(textIn(fields["gob"]))
	return envelope{
		Type: textIn(fields["type"]), From: textIn(fields["from"]), ID: numberIn(fields["id"]),
		Method: textIn(fields["method"]), Gob: gob, GobFrom: textIn(fields["gobFrom"]),
		Term: numberIn(fields["term"]), LedTerm: numberIn(fields["ledTerm"]), PreVote: string(fields["preVote"]) == "true",
		PrevLogIndex: numberIn(fields["prevLogIndex"]), Entries: make([]struct{}, len(itemsIn(fields["entries"]))),
	}
}

// respond handles one request line. It returns nil if the student's Raft has no handler for it.
func (s *Server) respond(text []byte) line {
	<-s.ready
	fields := fieldsOfLine(text)
	request := envelopeOf(fields)
	var response line
	// Use the gob payload only if it names the same sender as the JSON fields. The two differ if the lab has
	// resent a captured message under another sender's name, because the lab edits only the JSON.
	if request.Method != "" && request.GobFrom == request.From {
		if s.method(request.Method).call == "InstallSnapshot" {
			s.OnSnapshot(request.Gob)
		}
		onResponse := s.OnRequest()
		reply := s.handle(request.Method, request.Gob)
		if !reply.IsValid() {
			return nil
		}
		onResponse()
		response = s.method(request.Method).encodeResponse(reply, request, int64(s.Term()))
		response["gob"] = packed(reply.Interface())
	} else if response = s.respondToLab(request, fields); response == nil {
		return nil
	}
	if request.Type == "AppendEntries" || request.Type == "InstallSnapshot" {
		s.OnLeader(request.From, int(request.Term))
	} else if request.LedTerm > 0 {
		s.OnLeader(request.From, int(request.LedTerm))
	}
	response["re"] = request.ID
	return response
}

// handle calls the student's method with gob-encoded arguments from another student node.
func (s *Server) handle(name string, packed []byte) reflect.Value {
	return callPacked(s.raft, name, packed)
}

// callPacked returns the reply, which is not valid if the receiver has no such handler.
func callPacked(receiver reflect.Value, name string, packed []byte) reflect.Value {
	method := MethodOf(receiver, name)
	if !method.IsValid() || method.Type().NumIn() != 2 || method.Type().In(1).Kind() != reflect.Ptr {
		return reflect.Value{}
	}
	args := reflect.New(method.Type().In(0))
	if !unpack(packed, args.Interface()) {
		log.Panicf("labrpc: the arguments of %s cannot be read", name)
	}
	return call(method, args.Elem())
}

type methodKey struct {
	receiver reflect.Type
	name     string
}

var methodNumbers sync.Map // by methodKey

// MethodOf does what receiver.MethodByName does, which is too slow for every message.
func MethodOf(receiver reflect.Value, name string) reflect.Value {
	key := methodKey{receiver.Type(), name}
	number, isKnown := methodNumbers.Load(key)
	if !isKnown {
		method, exists := key.receiver.MethodByName(name)
		if !exists {
			return reflect.Value{}
		}
		number = method.Index
		methodNumbers.Store(key, number)
	}
	return receiver.Method(number.(int))
}

func call(method, args reflect.Value) reflect.Value {
	reply := reflect.New(method.Type().In(1).Elem())
	method.Call([]reflect.Value{args, reply})
	return reply.Elem()
}

func (s *Server) respondToLab(request envelope, fields map[string]json.RawMessage) line {
	if request.Type != "InstallSnapshot" {
		return s.dispatch(request, fields)
	}
	whole, nextOffset := s.chunks.add(fields)
	if whole != nil {
		s.OnSnapshot(bytesOf(textIn(whole["data"])))
		return s.dispatch(request, whole)
	}
	// The student's Raft accepts only whole snapshots. For each chunk before the last, give that Raft a
	// heartbeat instead, so that it does not start an election. The transcript does not show that heartbeat,
	// and a bug that it triggers would be blamed on the snapshot. So it is sent only if it is needed.
	if s.chunks.followsHeartbeat(request.Term) && int64(s.Term()) == request.Term {
		return line{"term": request.Term, "nextOffset": nextOffset}
	}
	request.Type = "AppendEntries"
	response := s.dispatch(request, map[string]json.RawMessage{
		"term": fields["term"], "prevLogIndex": fields["lastIncludedIndex"], "prevLogTerm": fields["lastIncludedTerm"],
	})
	if response == nil || response["unmapped"] != nil {
		return response
	}
	return line{"term": response["term"], "nextOffset": nextOffset}
}

func (s *Server) dispatch(request envelope, fields map[string]json.RawMessage) line {
	if figure2[request.Type] == nil {
		return nil
	}
	if s.unmapped != "" {
		return s.refuse(s.unmapped)
	}
	if request.PreVote {
		return s.refuse("the lab does not send pre-votes to course code")
	}
	if !contains(s.peers, request.From) {
		return s.refuse("course code has no peer number for " + request.From + ", which is not a voter")
	}
	m := s.methods.handlerFor(kindOf(request.Type, len(request.Entries)))
	if m == nil {
		return s.refuse(noHandler(request.Type).Text)
	}
	if problems := m.whyNotSent(); len(problems) > 0 {
		return s.refuse(describe(problems))
	}
	if request.Type == "AppendEntries" {
		s.chunks.noteHeartbeat(request.Term)
	}
	args := m.read(fields, s.numberOf(request.From), s.numberOf(s.Me))
	reply := call(MethodOf(s.raft, m.name), m.pass(args.Addr()))
	return m.encodeResponse(reply, request, int64(s.Term()))
}

// refuse returns the response to a request that cannot be converted to the student's types.
func (s *Server) refuse(reason string) line { return line{"term": s.Term(), "unmapped": reason} }

// pass dereferences the arguments if the handler takes them by value.
func (m *method) pass(args reflect.Value) reflect.Value {
	if m.isByValue {
		return args.Elem()
	}
	return args
}

// chunks assembles a snapshot. The lab sends snapshots in chunks, but a student's raft.go expects a single
// message.
type chunks struct {
	sync.Mutex
	of   string
	data strings.Builder
	// The term and the time of the latest append that the student's Raft was given.
	appendTerm int64
	appendAt   time.Time
}

// heartbeatLasts is far below any election timeout.
const heartbeatLasts = 30 * time.Millisecond

func (p *chunks) noteHeartbeat(term int64) {
	p.Lock()
	defer p.Unlock()
	p.appendTerm, p.appendAt = term, time.Now()
}

func (p *chunks) followsHeartbeat(term int64) bool {
	p.Lock()
	defer p.Unlock()
	return term == p.appendTerm && time.Since(p.appendAt) < heartbeatLasts
}

// add stores a chunk. After the last chunk, it returns a request that contains the whole snapshot. Until
// then, it returns nil and the offset of the next expected chunk.
func (p *chunks) add(request map[string]json.RawMessage) (map[string]json.RawMessage, int) {
	p.Lock()
	defer p.Unlock()
	offset := int(numberIn(request["offset"]))
	of := string(request["from"]) + " " + string(request["term"]) + " " + string(request["lastIncludedIndex"])
	if p.of != of || offset == 0 {
		p.of = of
		p.data.Reset()
	}
	text := []rune(p.data.String())
	if offset != len(text) {
		return nil, len(text)
	}
	p.data.WriteString(textIn(request["data"]))
	if string(request["done"]) != "true" {
		return nil, len([]rune(p.data.String()))
	}
	request["data"], _ = json.Marshal(p.data.String())
	return request, 0
}
