// Package labrpc stands in for the course's simulated network: the same ClientEnd.Call, over TCP to the lab's addresses.
//
// A message is a line of JSON as in docs/rpc.md, so that the lab can read it, and play a peer. Between two nodes of this kind the student's own
// structs go along as gob, and count. The code keeps to Go 1.15, which the go.mod of older years asks for.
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
	answerWithin = 2200 * time.Millisecond // the course's network holds answers back for as long
	silentAfter  = 600 * time.Millisecond  // then a connection on which somebody waits is dialled anew
	lineBytesMax = 16 << 20
)

// ClientEnd is how the student's code calls one peer.
type ClientEnd struct {
	peer, address string
	local         *Server
	pretended     Answer // of an end that reaches nobody

	lock        sync.Mutex
	connection  net.Conn
	waiting     map[uint64]chan []byte
	lastID      uint64
	silentSince time.Time // the last answer, or the first request since
	writing     sync.Mutex
}

// Dial makes the end for a peer, and keeps a connection to it.
func Dial(peer, address string, local *Server) *ClientEnd {
	e := &ClientEnd{peer: peer, address: address, local: local, waiting: map[uint64]chan []byte{}}
	if peer != local.Me {
		go e.keep()
	}
	return e
}

// Answer fills in the reply to a call. False: there is none.
type Answer func(method string, args, reply reflect.Value) bool

// Pretend makes an end that reaches nobody.
func Pretend(answer Answer) *ClientEnd { return &ClientEnd{pretended: answer} }

func (e *ClientEnd) keep() {
	for ; ; time.Sleep(50 * time.Millisecond) {
		connection, err := net.DialTimeout("tcp", e.address, 500*time.Millisecond)
		if err != nil {
			continue
		}
		e.lock.Lock()
		e.connection = connection
		e.lock.Unlock()
		for lines := scannerOf(connection); lines.Scan(); {
			var about struct{ Re uint64 }
			if json.Unmarshal(lines.Bytes(), &about) != nil {
				break
			}
			e.lock.Lock()
			e.silentSince = time.Now()
			if answer := e.waiting[about.Re]; answer != nil {
				answer <- append([]byte{}, lines.Bytes()...)
				delete(e.waiting, about.Re)
			}
			e.lock.Unlock()
		}
		connection.Close()
		e.lock.Lock()
		e.connection = nil
		for id, answer := range e.waiting {
			close(answer)
			delete(e.waiting, id)
		}
		e.lock.Unlock()
	}
}

// Call sends a request and waits for the answer. False: there was none, and the request may have arrived or not. Some students gave their
// labrpc further parameters, for their logs.
func (e *ClientEnd) Call(name string, args interface{}, reply interface{}, _ ...interface{}) bool {
	name = name[strings.LastIndex(name, ".")+1:] // "Raft.RequestVote"
	if e.local == nil {
		isAnswered := e.pretended != nil && e.pretended(name, reflect.Indirect(reflect.ValueOf(args)), reflect.Indirect(reflect.ValueOf(reply)))
		return isAnswered || unreachable()
	}
	<-e.local.ready
	if e.peer == e.local.Me {
		answer := e.local.handle(name, packed(args))
		return answer.IsValid() && unpack(packed(answer.Interface()), reply)
	}
	id, connection, answer := e.expect()
	if connection == nil {
		return unreachable()
	}
	method := e.local.method(name)
	request := method.request(reflect.Indirect(reflect.ValueOf(args)))
	request["id"], request["from"], request["method"] = id, e.local.Me, name
	request["gob"], request["gobFrom"] = packed(args), e.local.Me
	e.writing.Lock()
	connection.SetWriteDeadline(time.Now().Add(silentAfter))
	_, err := connection.Write(textOfLine(request))
	e.writing.Unlock()
	if err != nil {
		connection.Close()
	}
	text := e.await(id, connection, answer)
	return text != nil && e.local.answered(method, text, reflect.Indirect(reflect.ValueOf(args)), reply)
}

// unreachable takes its time, as the course's network does.
func unreachable() bool {
	time.Sleep(time.Duration(rand.Intn(100)) * time.Millisecond)
	return false
}

// expect makes room for an answer. There is no connection if the peer cannot be reached.
func (e *ClientEnd) expect() (uint64, net.Conn, chan []byte) {
	e.lock.Lock()
	defer e.lock.Unlock()
	if e.connection == nil {
		return 0, nil, nil
	}
	if len(e.waiting) == 0 {
		e.silentSince = time.Now()
	}
	e.lastID++
	answer := make(chan []byte, 1)
	e.waiting[e.lastID] = answer
	return e.lastID, e.connection, answer
}

// await returns nil if no answer comes.
func (e *ClientEnd) await(id uint64, connection net.Conn, answer chan []byte) []byte {
	timeout := time.NewTimer(answerWithin)
	defer timeout.Stop()
	look := time.NewTicker(silentAfter)
	defer look.Stop()
	for {
		select {
		case text := <-answer:
			return text
		case <-look.C:
			e.lock.Lock()
			if time.Since(e.silentSince) > silentAfter {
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
