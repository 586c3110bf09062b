package main

// RPCs between nodes (docs/rpc.md), as JSON lines over TCP. You need not change this file. main.go shows how
// to use it.

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net"
	"sync"
	"time"
)

const (
	responseTimeout = 500 * time.Millisecond // an RPC fails if its response takes longer
	redialAfter     = 50 * time.Millisecond
	lineBytesMax    = 16 << 20
)

// VoteRequest and the following types have the fields of Figure 2. Call fills in From.
type VoteRequest struct {
	From         string `json:"from,omitempty"`
	Term         int    `json:"term"`
	LastLogIndex int    `json:"lastLogIndex"`
	LastLogTerm  int    `json:"lastLogTerm"`
}

type VoteResponse struct {
	Term        int  `json:"term"`
	VoteGranted bool `json:"voteGranted"`
}

type AppendRequest struct {
	From         string  `json:"from,omitempty"`
	Term         int     `json:"term"`
	PrevLogIndex int     `json:"prevLogIndex"`
	PrevLogTerm  int     `json:"prevLogTerm"`
	Entries      []Entry `json:"entries"`
	LeaderCommit int     `json:"leaderCommit"`
}

type AppendResponse struct {
	Term    int  `json:"term"`
	Success bool `json:"success"`
	// Optional fields: the match index, and after a rejection the index from which the leader should resend.
	MatchIndex int `json:"matchIndex,omitempty"`
	NextIndex  int `json:"nextIndex,omitempty"`
}

// Entry is a log entry. Its command is any JSON value that you choose, or null.
type Entry struct {
	Term    int             `json:"term"`
	Command json.RawMessage `json:"command"`
}

// Peer is the RPC client for one other node. Concurrent calls block each other, so use one goroutine per
// peer.
type Peer struct {
	sync.Mutex
	address    string
	connection net.Conn
	responses  *bufio.Scanner
	lastID     int
}

// Call sends a request and fills in the response, leaving omitted fields unchanged. It returns false on a
// timeout or connection error.
func (p *Peer) Call(kind string, request, response any) bool {
	p.Lock()
	defer p.Unlock()
	if p.exchange(kind, request, response) == nil {
		return true
	}
	if p.connection != nil {
		p.connection.Close()
		p.connection = nil // the next call dials again
	}
	time.Sleep(redialAfter)
	return false
}

func (p *Peer) exchange(kind string, request, response any) error {
	if p.connection == nil {
		connection, err := net.DialTimeout("tcp", p.address, responseTimeout)
		if err != nil {
			return err
		}
		p.connection, p.responses = connection, newScanner(connection)
	}
	p.lastID++
	head := fmt.Sprintf(`{"type":%q,"id":%d,"from":%q,`, kind, p.lastID, me)
	p.connection.SetDeadline(time.Now().Add(responseTimeout))
	if _, err := p.connection.Write(line(head, request)); err != nil {
		return err
	}
	for p.responses.Scan() {
		var envelope struct{ Re int }
		if err := json.Unmarshal(p.responses.Bytes(), &envelope); err != nil {
			return err
		}
		if envelope.Re == p.lastID {
			return json.Unmarshal(p.responses.Bytes(), response)
		}
	}
	return errors.New("no response before the timeout")
}

// jsonHandler wraps an RPC handler so that it decodes its request from JSON.
func jsonHandler[Request, Response any](handle func(Request) Response) func([]byte) (any, error) {
	return func(text []byte) (any, error) {
		var request Request
		if err := json.Unmarshal(text, &request); err != nil {
			return nil, err
		}
		return handle(request), nil
	}
}

// serveCalls dispatches incoming RPCs to the handler for their type. Each connection has its own goroutine.
func serveCalls(address string, functions map[string]func([]byte) (any, error)) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	for {
		if connection, err := listener.Accept(); err == nil {
			go serveConnection(connection, functions)
		}
	}
}

func serveConnection(connection net.Conn, functions map[string]func([]byte) (any, error)) {
	defer connection.Close()
	for requests := newScanner(connection); requests.Scan(); {
		var envelope struct {
			Type string
			ID   json.Number
		}
		if json.Unmarshal(requests.Bytes(), &envelope) != nil {
			return
		}
		function := functions[envelope.Type]
		if function == nil {
			continue
		}
		response, err := function(requests.Bytes())
		if err != nil {
			return
		}
		if _, err := connection.Write(line(fmt.Sprintf(`{"re":%s,`, envelope.ID), response)); err != nil {
			return
		}
	}
}

func newScanner(connection net.Conn) *bufio.Scanner {
	scanner := bufio.NewScanner(connection)
	scanner.Buffer(nil, lineBytesMax)
	return scanner
}

// line encodes fields as a JSON line. head replaces the opening brace, to add the envelope fields.
func line(head string, fields any) []byte {
	return append(append([]byte(head), mustMarshal(fields)[1:]...), '\n')
}
