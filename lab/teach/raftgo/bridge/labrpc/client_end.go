// Package labrpc replaces the simulated network of MIT's course. It offers the same ClientEnd.Call, but over
// TCP (tcp.go) or through the lab's simulator (simulated.go).
//
// Each message is a JSON line as in docs/reference/rpc.md, so that the lab can read messages and act as a peer. The
// line also carries the student's own struct, encoded as gob. Student nodes read that struct instead of the
// JSON fields.
//
// The code must compile as Go 1.15, the version in the go.mod of older course skeletons.
package labrpc

import (
	"math/rand"
	"reflect"
	"strings"
	"time"
)

// ClientEnd is how the student's code calls one peer.
type ClientEnd struct {
	peer   string
	number int // the student's number for the peer
	local  *Server
	link   *link                                           // defined by the transport
	fake   FakeHandler                                     // if set, handles the calls in place of a real peer
	direct func(name string, args, reply interface{}) bool // set by DialService
}

// Dial creates the ClientEnd for a peer, and keeps it connected.
func Dial(peer, address string, local *Server) *ClientEnd {
	e := &ClientEnd{peer: peer, number: local.numberOf(peer), local: local}
	if peer != local.Me {
		e.link = newLink(e.number, address)
	}
	return e
}

// A FakeHandler fills in the reply to an RPC. It returns false to simulate a lost message.
type FakeHandler func(to int, method string, args, reply reflect.Value) bool

// NewFakeEnd creates a ClientEnd whose RPCs go to a handler instead of the network.
func NewFakeEnd(to int, handler FakeHandler) *ClientEnd { return &ClientEnd{number: to, fake: handler} }

// Call sends a request and waits for the response. It returns false if there was no response, in which case
// the request may or may not have arrived. Extra arguments are accepted and ignored, because some students
// added parameters to their labrpc for logging.
func (e *ClientEnd) Call(name string, args interface{}, reply interface{}, _ ...interface{}) bool {
	if e.direct != nil {
		return e.direct(name, args, reply)
	}
	name = name[strings.LastIndex(name, ".")+1:] // "Raft.RequestVote"
	if e.local == nil {
		ok := e.fake != nil && e.fake(e.number, name, reflect.Indirect(reflect.ValueOf(args)), reflect.Indirect(reflect.ValueOf(reply)))
		return ok || unreachable()
	}
	<-e.local.ready
	if e.peer == e.local.Me {
		response := e.local.handle(name, packed(args))
		return response.IsValid() && unpack(packed(response.Interface()), reply)
	}
	method := e.local.method(name)
	request := line{"type": "Raft." + name, "unmapped": e.local.unmapped}
	if e.local.unmapped == "" {
		request = method.request(reflect.Indirect(reflect.ValueOf(args)))
	}
	if request["term"] == nil {
		request["ledTerm"] = e.local.LedTerm()
	}
	request["from"], request["method"] = e.local.Me, name
	request["gob"], request["gobFrom"] = packed(args), e.local.Me
	text := e.link.exchange(request)
	if text == nil {
		return false
	}
	isDecoded, problems := e.local.decodeResponse(method, text, reflect.Indirect(reflect.ValueOf(args)), e.number, reply)
	if len(problems) > 0 {
		// Tell the lab that its response was not delivered, so that it skips the test case.
		e.link.notify(line{"type": "Raft." + name, "unmapped": describe(problems)})
	}
	return isDecoded
}

// unreachable returns false after a random delay, as the course's network does.
func unreachable() bool {
	time.Sleep(time.Duration(rand.Intn(100)) * time.Millisecond)
	return false
}
