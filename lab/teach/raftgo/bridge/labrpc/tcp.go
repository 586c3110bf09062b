//go:build !wasip1
// +build !wasip1

package labrpc

import (
	"bufio"
	"encoding/json"
	"net"
	"sync"
	"time"
)

const (
	responseTimeout = 2200 * time.Millisecond // the longest that the course's network delays a response
	silenceLimit    = 600 * time.Millisecond  // reconnect if pending requests get no response for this long
	lineBytesMax    = 16 << 20
)

// inOrderFor is how long a connection waits for a handler before it starts the next request concurrently.
// Requests are thus handled in order, unless a handler is slow.
const inOrderFor = 50 * time.Millisecond

// A link is the TCP connection to one peer.
type link struct {
	address string

	lock        sync.Mutex
	connection  net.Conn
	waiting     map[uint64]chan []byte
	lastID      uint64
	silentSince time.Time // time of the last response, or of the first request after an idle period
	writing     sync.Mutex
}

func newLink(_ int, address string) *link {
	l := &link{address: address, waiting: map[uint64]chan []byte{}}
	go l.keepConnected()
	return l
}

func (l *link) keepConnected() {
	for ; ; time.Sleep(50 * time.Millisecond) {
		connection, err := net.DialTimeout("tcp", l.address, 500*time.Millisecond)
		if err != nil {
			continue
		}
		l.lock.Lock()
		l.connection = connection
		l.lock.Unlock()
		for lines := scannerOf(connection); lines.Scan(); {
			var envelope struct{ Re uint64 }
			if json.Unmarshal(lines.Bytes(), &envelope) != nil {
				break
			}
			l.lock.Lock()
			l.silentSince = time.Now()
			if response := l.waiting[envelope.Re]; response != nil {
				response <- append([]byte{}, lines.Bytes()...)
				delete(l.waiting, envelope.Re)
			}
			l.lock.Unlock()
		}
		connection.Close()
		l.lock.Lock()
		l.connection = nil
		for id, response := range l.waiting {
			close(response)
			delete(l.waiting, id)
		}
		l.lock.Unlock()
	}
}

// exchange sends a request, and returns the response or nil.
func (l *link) exchange(request line) []byte {
	id, connection, response := l.addPending()
	if connection == nil {
		unreachable()
		return nil
	}
	request["id"] = id
	l.write(connection, request)
	return l.await(id, connection, response)
}

// notify sends a line that has no response.
func (l *link) notify(message line) {
	l.lock.Lock()
	connection := l.connection
	l.lock.Unlock()
	if connection != nil {
		l.write(connection, message)
	}
}

func (l *link) write(connection net.Conn, message line) {
	l.writing.Lock()
	defer l.writing.Unlock()
	connection.SetWriteDeadline(time.Now().Add(silenceLimit))
	if _, err := connection.Write(textOfLine(message)); err != nil {
		connection.Close()
	}
}

// addPending allocates a request ID and a channel for its response. The connection is nil if the peer is
// unreachable.
func (l *link) addPending() (uint64, net.Conn, chan []byte) {
	l.lock.Lock()
	defer l.lock.Unlock()
	if l.connection == nil {
		return 0, nil, nil
	}
	if len(l.waiting) == 0 {
		l.silentSince = time.Now()
	}
	l.lastID++
	response := make(chan []byte, 1)
	l.waiting[l.lastID] = response
	return l.lastID, l.connection, response
}

// await waits for the response. It returns nil on timeout or if the connection closes.
func (l *link) await(id uint64, connection net.Conn, response chan []byte) []byte {
	timeout := time.NewTimer(responseTimeout)
	defer timeout.Stop()
	ticker := time.NewTicker(silenceLimit)
	defer ticker.Stop()
	for {
		select {
		case text := <-response:
			return text
		case <-ticker.C:
			l.lock.Lock()
			if time.Since(l.silentSince) > silenceLimit {
				connection.Close()
			}
			l.lock.Unlock()
		case <-timeout.C:
			l.lock.Lock()
			delete(l.waiting, id)
			l.lock.Unlock()
			return nil
		}
	}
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

func scannerOf(connection net.Conn) *bufio.Scanner {
	scanner := bufio.NewScanner(connection)
	scanner.Buffer(nil, lineBytesMax)
	return scanner
}
