//go:build wasip1
// +build wasip1

package labrpc

import "bridge/host"

// A link is the connection to one peer through the simulator, which also decides when a request times out.
type link struct{ peer int }

func newLink(peer int, _ string) *link { return &link{peer} }

var (
	waiting = map[int]chan []byte{} // by request ID
	lastID  int
)

// exchange sends a request, and returns the response or nil.
func (l *link) exchange(request line) []byte {
	lastID++
	response := make(chan []byte, 1)
	waiting[lastID], request["id"] = response, lastID
	if host.RecordsStacks {
		host.Emit(host.Stack, 0, host.OwnStack())
	}
	host.Emit(host.PeerRequest, l.peer, textOfLine(request))
	return <-response
}

// notify sends a line that has no response.
func (l *link) notify(message line) { host.Emit(host.PeerNotice, l.peer, textOfLine(message)) }

// Complete ends a call with a peer's response, or with nil if there is none.
func Complete(id int, text []byte) {
	if response := waiting[id]; response != nil {
		delete(waiting, id)
		response <- text
	}
}

// Handle responds to a peer's request.
func (s *Server) Handle(id int, text []byte) {
	if response := s.respond(text); response != nil {
		host.Emit(host.PeerResponse, id, textOfLine(response))
	}
}
