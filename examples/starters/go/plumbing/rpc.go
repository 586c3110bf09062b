package plumbing

// RPCs between nodes, as JSON lines over TCP (docs/reference/rpc.md).

import (
	"bufio"
	"encoding/json"
	"fmt"
	"iter"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	dialTimeout    = 500 * time.Millisecond
	silenceTimeout = 5 * time.Second // a connection without responses is replaced after this time
	queueLength    = 64              // further requests to a slow peer are dropped
	batchBytes     = 16 << 10
)

// requestFor ties a request to its name and to the type of its response.
type requestFor[Response any] interface{ name(*Response) string }

func (VoteRequest) name(*VoteResponse) string         { return "RequestVote" }
func (AppendRequest) name(*AppendResponse) string     { return "AppendEntries" }
func (SnapshotRequest) name(*SnapshotResponse) string { return "InstallSnapshot" }

type call struct {
	id         int
	line       string
	onResponse func(line string)
}

var (
	lastID int
	queues = map[string]chan call{}
)

// Send returns at once. onResponse is called as a later event, or never if a message is lost.
func Send[Request requestFor[Response], Response any](
	peer string,
	request Request,
	onResponse func(peer string, request Request, response Response, sentAt float64),
) {
	if peer == Me || addresses[peer] == "" {
		panic(fmt.Sprintf("%s cannot send to %q: name one of the other nodes", Me, peer))
	}
	lastID++
	sentAt := Now()
	line := merge(object{"type": request.name(nil), "id": lastID, "from": Me}, request)
	deliver := func(response string) {
		// Decode the request again, because the caller may have changed its entries by now.
		onResponse(peer, FromJSON[Request](line), FromJSON[Response](response), sentAt)
	}
	if simulated != nil {
		simulated.send(peer, call{lastID, line, deliver})
		return
	}
	if queues[peer] == nil {
		queues[peer] = make(chan call, queueLength)
		go writeRequests(peer, queues[peer])
	}
	select {
	case queues[peer] <- call{lastID, line, deliver}:
	default:
	}
}

// Batch returns as many of the first entries as suit one request. A larger request would delay the heartbeats.
func Batch(entries []Entry) []Entry {
	size := 0
	for position, entry := range entries {
		if size += len(ToJSON(entry)); size >= batchBytes {
			return entries[:position+1]
		}
	}
	return entries
}

type connection struct {
	socket   net.Conn
	pending  sync.Map // from an id to its call
	isClosed atomic.Bool
}

func writeRequests(peer string, calls <-chan call) {
	var c *connection
	for next := range calls {
		if c == nil || c.isClosed.Load() {
			socket, err := net.DialTimeout("tcp", addresses[peer], dialTimeout)
			if err != nil {
				continue // the request is lost, and the next one dials again
			}
			c = &connection{socket: socket}
			go c.readResponses()
		}
		c.pending.Store(next.id, next)
		if _, err := fmt.Fprintln(c.socket, next.line); err != nil {
			c.close()
		}
	}
}

func (c *connection) readResponses() {
	defer c.close()
	silence := time.AfterFunc(silenceTimeout, c.close)
	for head, line := range messagesIn(c.socket) {
		silence.Reset(silenceTimeout)
		if sent, isPending := c.pending.LoadAndDelete(head.Re); isPending {
			event(func() { sent.(call).onResponse(line) })
		}
	}
}

func (c *connection) close() {
	c.isClosed.Store(true)
	c.socket.Close()
}

func listen(address string) net.Listener {
	listener, err := net.Listen("tcp", address)
	must(err)
	return listener
}

func servePeers(listener net.Listener, raft Handlers) {
	for {
		socket, err := listener.Accept()
		must(err)
		go serveRequests(socket, raft)
	}
}

func serveRequests(socket net.Conn, raft Handlers) {
	defer socket.Close()
	for head, line := range messagesIn(socket) {
		if response := responseTo(head, line, raft); response != "" {
			if _, err := fmt.Fprintln(socket, response); err != nil {
				return
			}
		}
	}
}

// responseTo passes a request to Raft. It returns "" if the request has an unknown type.
func responseTo(head envelope, line string, raft Handlers) string {
	var response any
	switch head.Type {
	case "RequestVote":
		event(func() { response = raft.OnRequestVote(FromJSON[VoteRequest](line)) })
	case "AppendEntries":
		event(func() { response = raft.OnAppendEntries(FromJSON[AppendRequest](line)) })
	case "InstallSnapshot":
		event(func() { response = raft.OnInstallSnapshot(FromJSON[SnapshotRequest](line)) })
	default:
		return ""
	}
	return merge(object{"re": head.ID}, response)
}

type envelope struct {
	Type   string
	ID, Re int
}

// messagesIn yields each line with its envelope, until the connection breaks.
func messagesIn(socket net.Conn) iter.Seq2[envelope, string] {
	return func(yield func(envelope, string) bool) {
		reader := bufio.NewReader(socket)
		for {
			var head envelope
			line, err := reader.ReadBytes('\n')
			if err != nil || json.Unmarshal(line, &head) != nil || !yield(head, string(line)) {
				return
			}
		}
	}
}
