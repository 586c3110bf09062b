// Package labrpc replaces the simulated network of MIT's course. It offers the same ClientEnd.Call, but over
// TCP.
//
// Each message is a JSON line as in docs/rpc.md, so that the lab can read messages and act as a peer. The
// line also carries the student's own struct, encoded as gob. Student nodes read that struct instead of the
// JSON fields.
//
// The code must compile as Go 1.15, the version in the go.mod of older course skeletons.
package labrpc

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"encoding/json"
	"log"
	"math/rand"
	"net"
	"reflect"
	"strings"
	"sync"
	"time"
)

const (
	responseTimeout = 2200 * time.Millisecond // the longest that the course's network delays a response
	silenceLimit    = 600 * time.Millisecond  // reconnect if pending requests get no response for this long
	lineBytesMax    = 16 << 20
)

// ClientEnd is how the student's code calls one peer.
type ClientEnd struct {
	peer, address string
	number        int // the student's number for the peer
	local         *Server
	fake          FakeHandler // if set, handles the calls in place of a real peer

	lock        sync.Mutex
	connection  net.Conn
	waiting     map[uint64]chan []byte
	lastID      uint64
	silentSince time.Time // time of the last response, or of the first request after an idle period
	writing     sync.Mutex
}

// Dial creates the ClientEnd for a peer, and keeps it connected.
func Dial(peer, address string, local *Server) *ClientEnd {
	e := &ClientEnd{peer: peer, address: address, number: local.numberOf(peer), local: local, waiting: map[uint64]chan []byte{}}
	if peer != local.Me {
		go e.keepConnected()
	}
	return e
}

// A FakeHandler fills in the reply to an RPC. It returns false to simulate a lost message.
type FakeHandler func(to int, method string, args, reply reflect.Value) bool

// NewFakeEnd creates a ClientEnd whose RPCs go to a handler instead of the network.
func NewFakeEnd(to int, handler FakeHandler) *ClientEnd { return &ClientEnd{number: to, fake: handler} }

func (e *ClientEnd) keepConnected() {
	for ; ; time.Sleep(50 * time.Millisecond) {
		connection, err := net.DialTimeout("tcp", e.address, 500*time.Millisecond)
		if err != nil {
			continue
		}
		e.lock.Lock()
		e.connection = connection
		e.lock.Unlock()
		for lines := scannerOf(connection); lines.Scan(); {
			var envelope struct{ Re uint64 }
			if json.Unmarshal(lines.Bytes(), &envelope) != nil {
				break
			}
			e.lock.Lock()
			e.silentSince = time.Now()
			if response := e.waiting[envelope.Re]; response != nil {
				response <- append([]byte{}, lines.Bytes()...)
				delete(e.waiting, envelope.Re)
			}
			e.lock.Unlock()
		}
		connection.Close()
		e.lock.Lock()
		e.connection = nil
		for id, response := range e.waiting {
			close(response)
			delete(e.waiting, id)
		}
		e.lock.Unlock()
	}
}

// Call sends a request and waits for the response. It returns false if there was no response, in which case
// the request may or may not have arrived. Extra arguments are accepted and ignored, because some students
// added parameters to their labrpc for logging.
func (e *ClientEnd) Call(name string, args interface{}, reply interface{}, _ ...interface{}) bool {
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
	id, connection, response := e.addPending()
	if connection == nil {
		return unreachable()
	}
	method := e.local.method(name)
	request := line{"type": "Raft." + name, "unmapped": e.local.unmapped}
	if e.local.unmapped == "" {
		request = method.request(reflect.Indirect(reflect.ValueOf(args)))
	}
	if request["term"] == nil {
		request["ledTerm"] = e.local.LedTerm()
	}
	request["id"], request["from"], request["method"] = id, e.local.Me, name
	request["gob"], request["gobFrom"] = packed(args), e.local.Me
	e.writing.Lock()
	connection.SetWriteDeadline(time.Now().Add(silenceLimit))
	_, err := connection.Write(textOfLine(request))
	e.writing.Unlock()
	if err != nil {
		connection.Close()
	}
	text := e.await(id, connection, response)
	return text != nil && e.local.decodeResponse(method, text, reflect.Indirect(reflect.ValueOf(args)), e.number, reply)
}

// unreachable returns false after a random delay, as the course's network does.
func unreachable() bool {
	time.Sleep(time.Duration(rand.Intn(100)) * time.Millisecond)
	return false
}

// addPending allocates a request ID and a channel for its response. The connection is nil if the peer is
// unreachable.
func (e *ClientEnd) addPending() (uint64, net.Conn, chan []byte) {
	e.lock.Lock()
	defer e.lock.Unlock()
	if e.connection == nil {
		return 0, nil, nil
	}
	if len(e.waiting) == 0 {
		e.silentSince = time.Now()
	}
	e.lastID++
	response := make(chan []byte, 1)
	e.waiting[e.lastID] = response
	return e.lastID, e.connection, response
}

// await waits for the response. It returns nil on timeout or if the connection closes.
func (e *ClientEnd) await(id uint64, connection net.Conn, response chan []byte) []byte {
	timeout := time.NewTimer(responseTimeout)
	defer timeout.Stop()
	ticker := time.NewTicker(silenceLimit)
	defer ticker.Stop()
	for {
		select {
		case text := <-response:
			return text
		case <-ticker.C:
			e.lock.Lock()
			if time.Since(e.silentSince) > silenceLimit {
				connection.Close()
			}
			e.lock.Unlock()
		case <-timeout.C:
			e.lock.Lock()
			delete(e.waiting, id)
			e.lock.Unlock()
			return nil
		}
	}
}

func packed(value interface{}) []byte {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(value); err != nil {
		log.Panicf("labrpc: a %T cannot be sent: %v", value, err)
	}
	return buffer.Bytes()
}

func unpack(packed []byte, into interface{}) bool {
	return gob.NewDecoder(bytes.NewReader(packed)).Decode(into) == nil
}

func scannerOf(connection net.Conn) *bufio.Scanner {
	scanner := bufio.NewScanner(connection)
	scanner.Buffer(nil, lineBytesMax)
	return scanner
}

func textOfLine(message line) []byte {
	text, err := json.Marshal(message)
	if err != nil {
		log.Panicf("labrpc: a message cannot be written: %v", err)
	}
	return append(text, '\n')
}
