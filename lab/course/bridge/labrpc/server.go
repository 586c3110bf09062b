package labrpc

import (
	"encoding/json"
	"log"
	"net"
	"reflect"
	"strings"
	"sync"
	"time"
)

// inOrderFor is how long a connection waits for a handler before it starts the next request concurrently.
// Requests are thus handled in order, unless a handler is slow.
const inOrderFor = 50 * time.Millisecond

// Server lets peers call the methods of the student's Raft.
type Server struct {
	Me    string
	peers []string // indexed by the student's peer numbers
	// OnRequest is called for each request that gets a response, with its sender and term.
	OnRequest func(call, from string, term int)
	// Term returns the node's current term.
	Term func() int
	// Model creates a spare instance of the student's Raft, with an empty log and no disk. The RPCs that this
	// instance sends go to handler instead of the network.
	Model func(handler FakeHandler) reflect.Value

	ready   chan bool // closed once Use has set raft
	raft    reflect.Value
	methods map[string]*method
	chunks  chunks
	models  models
}

// NewServer creates a server without a Raft, because the ClientEnds must exist before the student's Make is
// called.
func NewServer(me string, peers []string) *Server {
	return &Server{Me: me, peers: peers, ready: make(chan bool)}
}

// Use sets the student's Raft that handles requests, and unblocks the RPCs that were waiting for it. It
// returns the reasons, if any, why the lab cannot interpret that Raft's messages.
func (s *Server) Use(raft reflect.Value) []string {
	defer close(s.ready)
	s.raft = raft
	return s.read(raft)
}

func (s *Server) read(raft reflect.Value) (problems []string) {
	s.methods, problems = readMethods(raft.Type())
	if len(problems) > 0 {
		for _, method := range s.methods {
			method.call = "" // send all RPCs as opaque gob
		}
	}
	return problems
}

// method returns the description of the named RPC handler, or a placeholder if the name is unknown. While the
// student's Make is still running, all names are unknown.
func (s *Server) method(name string) *method {
	if found := s.methods[name]; found != nil {
		return found
	}
	return &method{name: name}
}

// Serve accepts connections from peers. It returns only if it cannot listen.
func (s *Server) Serve(address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	for {
		if connection, err := listener.Accept(); err == nil {
			go s.serve(connection)
		}
	}
}

func (s *Server) serve(connection net.Conn) {
	defer connection.Close()
	var writing sync.Mutex
	for lines := scannerOf(connection); lines.Scan(); {
		text := append([]byte{}, lines.Bytes()...)
		done := make(chan bool)
		go func() {
			defer close(done)
			response := s.respond(text)
			if response == nil {
				return
			}
			writing.Lock()
			defer writing.Unlock()
			connection.SetWriteDeadline(time.Now().Add(responseTimeout))
			if _, err := connection.Write(textOfLine(response)); err != nil {
				connection.Close()
			}
		}()
		select {
		case <-done:
		case <-time.After(inOrderFor):
		}
	}
}

// respond handles one request line. It returns nil if the student's Raft has no handler for it.
func (s *Server) respond(text []byte) line {
	<-s.ready
	var envelope struct {
		Type, From, Method, GobFrom string
		ID                          json.Number
		Term                        int
		Gob                         []byte
	}
	if json.Unmarshal(text, &envelope) != nil {
		return nil
	}
	call, response := envelope.Type, line{}
	// Use the gob payload only if it names the same sender as the JSON fields. The two differ if the lab has
	// resent a captured message under another sender's name, because the lab edits only the JSON.
	if envelope.Method != "" && envelope.GobFrom == envelope.From {
		reply := s.handle(envelope.Method, envelope.Gob)
		if !reply.IsValid() {
			return nil
		}
		response = s.method(envelope.Method).encodeResponse(reply, envelope.Term, s.Term())
		response["gob"] = packed(reply.Interface())
		call = callOf(envelope.Method)
	} else if response = s.respondToLab(envelope.Type, text); response == nil {
		return nil
	}
	s.OnRequest(call, envelope.From, envelope.Term)
	response["re"] = envelope.ID
	return response
}

// handle calls the student's method with gob-encoded arguments from another student node.
func (s *Server) handle(name string, packed []byte) reflect.Value {
	method := s.raft.MethodByName(name)
	if !method.IsValid() || method.Type().NumIn() != 2 || method.Type().In(1).Kind() != reflect.Ptr {
		return reflect.Value{}
	}
	args := reflect.New(method.Type().In(0))
	if !unpack(packed, args.Interface()) {
		log.Panicf("labrpc: the arguments of %s cannot be read", name)
	}
	return call(method, args.Elem())
}

func call(method, args reflect.Value) reflect.Value {
	reply := reflect.New(method.Type().In(1).Elem())
	method.Call([]reflect.Value{args, reply})
	return reply.Elem()
}

func (s *Server) respondToLab(kind string, text []byte) line {
	var request map[string]json.RawMessage
	json.Unmarshal(text, &request)
	if kind != "InstallSnapshot" {
		return s.dispatch(kind, request)
	}
	whole, nextOffset := s.chunks.add(request)
	if whole != nil {
		return s.dispatch(kind, whole)
	}
	// The student's Raft accepts only whole snapshots. For each chunk before the last, give that Raft a
	// heartbeat instead, so that it does not start an election.
	response := s.dispatch("AppendEntries", map[string]json.RawMessage{
		"from": request["from"], "term": request["term"], "prevLogIndex": request["lastIncludedIndex"], "prevLogTerm": request["lastIncludedTerm"],
	})
	if response == nil {
		return nil
	}
	return line{"term": response["term"], "nextOffset": nextOffset}
}

func (s *Server) dispatch(kind string, request map[string]json.RawMessage) line {
	for _, method := range s.methods {
		if method.call != kind {
			continue
		}
		args := reflect.New(method.args)
		method.read(request, s.peers, args.Elem())
		reply := call(s.raft.MethodByName(method.name), method.pass(args))
		return method.encodeResponse(reply, int(numberIn(request["term"])), s.Term())
	}
	return nil
}

// pass dereferences the arguments if the handler takes them by value.
func (m *method) pass(args reflect.Value) reflect.Value {
	if m.isByValue {
		return args.Elem()
	}
	return args
}

// encodeResponse converts a student's reply to the format of docs/rpc.md. That format requires the node's
// current term. Many student solutions reply with an outdated term or with none, so the term is corrected
// here.
func (m *method) encodeResponse(reply reflect.Value, requestTerm, own int) line {
	response := line{"term": int64(0)}
	m.inReply.write(reply, response)
	if response["voteGranted"] == true || response["success"] == true {
		response["term"] = requestTerm
	} else if response["term"].(int64) < int64(own) {
		response["term"] = own
	}
	return response
}

// chunks assembles a snapshot. The lab sends snapshots in chunks, but a student's raft.go expects a single
// message.
type chunks struct {
	sync.Mutex
	of   string
	data strings.Builder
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
