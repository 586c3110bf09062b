// A starter node. It implements the HTTP API (docs/contract.md), but no consensus yet.
//
// Each node has its own map, so the nodes disagree with each other. Chapters 1 to 4 are done, and you write
// chapters 5 to 8. README.md explains how to proceed.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"mime"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"
)

// ---- Chapter 1: the settings from the environment.

var (
	me         = os.Getenv("RAFT_ID")
	peers      = peersFrom(os.Getenv("RAFT_PEERS")) // the other nodes, by name
	voters     = strings.FieldsFunc(os.Getenv("RAFT_VOTERS"), func(r rune) bool { return r == ',' })
	listenPeer = os.Getenv("RAFT_LISTEN_PEER")
	listenHTTP = os.Getenv("RAFT_LISTEN_CLIENT")
	data       = os.Getenv("RAFT_DATA")
	token      = os.Getenv("RAFT_CLUSTER_TOKEN") // authorises admin requests
	// In milliseconds, such as "50" and "150-300". Pick each election timeout at random from that range.
	heartbeat = os.Getenv("RAFT_HEARTBEAT_MS")
	election  = os.Getenv("RAFT_ELECTION_MS")
	// Compact the log after about this many entries.
	snapshotEntries = os.Getenv("RAFT_SNAPSHOT_ENTRIES")
)

func peersFrom(list string) map[string]*Peer {
	peers := map[string]*Peer{}
	for part := range strings.SplitSeq(list, ",") {
		name, address, _ := strings.Cut(part, "=") // the address at which this node dials it
		peers[name] = &Peer{address: address}
	}
	return peers
}

// trace prints a trace line (docs/trace.md), which lets the lab report which Raft rule was violated. The
// fields alternate between names and values. Println writes the whole line at once, unbuffered.
func trace(kind string, fields ...any) {
	if os.Getenv("RAFT_TRACE") != "on" {
		return
	}
	line := fmt.Sprintf(`{"raft":%q`, kind)
	for i := 0; i < len(fields); i += 2 {
		line += fmt.Sprintf(`,%q:%s`, fields[i], mustMarshal(fields[i+1]))
	}
	fmt.Println(line + "}")
}

// ---- Chapter 2: the state machine.

// Object is a JSON response body.
type Object = map[string]any

// Registers is a map with a lock, because each request runs in its own goroutine. A key that was never
// written has the value nil.
type Registers struct {
	lock   sync.Mutex
	values map[string]*string
}

var registers = Registers{values: map[string]*string{}}

func (r *Registers) Read(key string) Object {
	r.lock.Lock()
	defer r.lock.Unlock()
	return Object{"value": r.values[key]}
}

func (r *Registers) Write(key, value string) Object {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.values[key] = &value
	return Object{}
}

func (r *Registers) CompareAndSet(key string, old *string, value string) Object {
	r.lock.Lock()
	defer r.lock.Unlock()
	current := r.values[key]
	if (current == nil) != (old == nil) || current != nil && *current != *old {
		return Object{"swapped": false, "value": current}
	}
	r.values[key] = &value
	return Object{"swapped": true}
}

// ---- Chapter 3: the HTTP API. Go's server enables keep-alive and TCP_NODELAY by default.

const (
	valueBytesMax = 64 << 10
	// A compare-and-set carries two values, and JSON may escape one byte as six characters.
	bodyBytesMax = 1 << 20
)

var keyPattern = regexp.MustCompile(`^[A-Za-z0-9._-]{1,256}$`)

// Problem is an error response. Chapter 6 explains when each error is allowed.
type Problem struct {
	Status int    `json:"status"`
	Type   string `json:"type"`
	Title  string `json:"title"`
	Leader string `json:"leader,omitempty"`
}

func (p Problem) Error() string { return p.Title }

// The error responses of the contract.
var (
	badRequest       = func(title string) Problem { return Problem{400, "bad-request", title, ""} }
	unauthorized     = Problem{401, "unauthorized", "the cluster token is missing or wrong", ""}
	notFound         = Problem{404, "not-found", "there is no such route", ""}
	notAllowed       = Problem{405, "method-not-allowed", "this route does not support this method", ""}
	changeInProgress = Problem{409, "change-in-progress", "another change is in progress", ""}
	staleConfig      = Problem{412, "stale-configuration", "the configuration has changed", ""}
	tooLarge         = Problem{413, "too-large", "a value has at most 65,536 bytes", ""}
	unsupportedMedia = Problem{415, "unsupported-media-type", "the body must be application/json", ""}
	noIfMatch        = Problem{428, "precondition-required", "If-Match must hold the ETag of GET /membership", ""}
	unsupported      = Problem{501, "unsupported", "this node does not have this feature", ""}
	// Use this error only if the request was definitely not appended.
	notLeader = func(leader string) Problem { return Problem{503, "not-leader", me + " is not the leader", leader} }
	// Use this error once the entry may be in a log, because its outcome is then unknown.
	maybe = Problem{504, "maybe", "the request may or may not take effect", ""}
)

func serve(writer http.ResponseWriter, request *http.Request) {
	status, contentType := 200, "application/json"
	body, err := route(request)
	if err != nil {
		problem := Problem{Status: 500, Title: err.Error()} // a 500 means that the outcome is unknown
		errors.As(err, &problem)
		status, contentType, body = problem.Status, "application/problem+json", problem
	}
	writer.Header().Set("Content-Type", contentType)
	writer.WriteHeader(status)
	writer.Write(mustMarshal(body))
}

// A call handles a client request for one register. It returns the response body, or a Problem.
type call func(key string, request *http.Request) (any, error)

func route(request *http.Request) (any, error) {
	// Split the path before decoding it, so an encoded slash is part of the key and makes it invalid.
	path := strings.Split(request.URL.EscapedPath(), "/")[1:]
	method := strings.Replace(request.Method, "HEAD", "GET", 1)
	var calls map[string]call // by method
	switch {
	case len(path) == 1 && path[0] == "status":
		if method == "GET" {
			return status(), nil
		}
	case len(path) == 2 && path[0] == "registers":
		calls = map[string]call{"GET": read, "PUT": put}
	case len(path) == 3 && path[0] == "registers" && path[2] == "cas":
		calls = map[string]call{"POST": compareAndSet}
	default:
		return nil, notFound
	}
	if calls[method] == nil {
		return nil, notAllowed
	}
	key, err := url.PathUnescape(path[1])
	if err != nil || !keyPattern.MatchString(key) || key == "." || key == ".." {
		return nil, badRequest("a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..")
	}
	return calls[method](key, request)
}

func read(key string, _ *http.Request) (any, error) {
	return registers.Read(key), nil
}

func put(key string, request *http.Request) (any, error) {
	fields, err := fieldsOf(request, "value")
	if err != nil {
		return nil, err
	}
	if fields["value"] == nil {
		return nil, badRequest("value must be a string")
	}
	return registers.Write(key, *fields["value"]), nil
}

func compareAndSet(key string, request *http.Request) (any, error) {
	fields, err := fieldsOf(request, "from", "to")
	if err != nil {
		return nil, err
	}
	if fields["to"] == nil {
		return nil, badRequest("to must be a string")
	}
	return registers.CompareAndSet(key, fields["from"], *fields["to"]), nil
}

// fieldsOf parses a JSON body that must have exactly these fields, each a string or null.
func fieldsOf(request *http.Request, names ...string) (map[string]*string, error) {
	mediaType, parameters, _ := mime.ParseMediaType(request.Header.Get("Content-Type"))
	if charset := parameters["charset"]; mediaType != "application/json" || charset != "" && !strings.EqualFold(charset, "utf-8") {
		return nil, unsupportedMedia
	}
	body, err := io.ReadAll(io.LimitReader(request.Body, bodyBytesMax+1))
	if len(body) > bodyBytesMax {
		return nil, tooLarge
	}
	var fields map[string]*string
	if err != nil || !utf8.Valid(body) || json.Unmarshal(body, &fields) != nil || len(fields) != len(names) {
		return nil, badRequest("the body must be an object with " + strings.Join(names, " and "))
	}
	for _, name := range names {
		value, isPresent := fields[name]
		if !isPresent {
			return nil, badRequest(name + " is missing")
		}
		if value != nil && len(*value) > valueBytesMax {
			return nil, tooLarge
		}
	}
	return fields, nil
}

func mustMarshal(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}

// ---- Chapter 4: an append-only file that flushes every write.

// Disk is a file with one JSON value per line.
type Disk struct{ file *os.File }

// OpenDisk opens the file and returns its lines, once they are on disk.
func OpenDisk(name string) (disk *Disk, lines [][]byte, err error) {
	file, err := os.OpenFile(filepath.Join(data, name), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, nil, err
	}
	content, err := os.ReadFile(file.Name())
	if err != nil {
		return nil, nil, err
	}
	// Drop a write that a crash interrupted: its last line has no newline, or parts of it read as zeros. It was
	// never acknowledged.
	content, _, _ = bytes.Cut(content, []byte{0})
	content = content[:bytes.LastIndexByte(content, '\n')+1]
	// Write the remaining lines again, and flush them. If the last process was killed before its flush, or that
	// flush failed, they can be read but are not on disk.
	if _, err := file.Write(content); err != nil {
		return nil, nil, err
	}
	folder, err := os.Open(data) // flush the directory too, or a new file may be lost
	if err != nil {
		return nil, nil, err
	}
	defer folder.Close()
	lines = bytes.Split(content, []byte{'\n'})
	return &Disk{file}, lines[:len(lines)-1], errors.Join(file.Truncate(int64(len(content))), file.Sync(), folder.Sync())
}

// Append returns once the values are on disk. After an error the file's contents are unknown, so exit the
// node.
func (d *Disk) Append(values ...any) error {
	var lines []byte
	for _, value := range values {
		lines = append(append(lines, mustMarshal(value)...), '\n')
	}
	if _, err := d.file.Write(lines); err != nil {
		return err
	}
	return d.file.Sync()
}

// ---- Chapter 5: elections (Raft §5.2, §5.4.1). Your task.
//
// Keep the current term, the vote and the role. Start an election if no message from a leader arrives within a
// random timeout from the range in the variable election:
//
//	var response VoteResponse
//	ok := peers["n2"].Call("RequestVote", VoteRequest{Term: 5, LastLogIndex: 12, LastLogTerm: 4}, &response)
//
// Persist the term and the vote to a Disk before you send any message that depends on them. Trace them after the
// write and before the message:
//
//	trace("vote", "term", term, "vote", vote)
//
// docs/trace.md lists the trace lines for the later chapters. Once you print them all, add the feature
// "trace" to the status below. Once the next two handlers follow Figure 2, add "rpc", which enables the
// conformance tests.

// requestVote is the receiver implementation of RequestVote in Figure 2.
func requestVote(request VoteRequest) VoteResponse {
	return VoteResponse{}
}

// appendEntries is the receiver implementation of AppendEntries. A request without entries is a heartbeat.
// Chapter 6 adds entries.
func appendEntries(request AppendRequest) AppendResponse {
	return AppendResponse{}
}

// status serves GET /status. Update it in chapter 5. Until then, every node reports that there is no leader.
func status() any {
	return Object{"id": me, "role": "follower", "term": 0, "leader": nil, "features": []string{}}
}

// ---- Chapter 6: replication (Raft §5.3, §5.4.2). Your task.
//
// The leader appends a write to its log, replicates it, and applies it to the registers once a majority has
// stored it. Only then does it respond with 200. A node that is not the leader returns notLeader("n2") if it
// definitely appended nothing. After appending, the only allowed error is maybe.

// ---- Chapter 7: reads (thesis §6.4). Your task.
//
// A leader may have been deposed without knowing it. The simplest correct solution is to put reads into the
// log too.

// ---- Chapter 8: the persistent log (Raft, figure 2). Your task.
//
// Write entries to a Disk before acknowledging them, and reload them at startup. Then implement the optional
// features in the order of the labs.

func main() {
	go serveCalls(listenPeer, map[string]func([]byte) (any, error){
		"RequestVote":   jsonHandler(requestVote),
		"AppendEntries": jsonHandler(appendEntries),
	})
	fmt.Printf("%s serves at %s\n", me, listenHTTP)
	log.Fatal(http.ListenAndServe(listenHTTP, http.HandlerFunc(serve)))
}
