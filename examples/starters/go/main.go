// A starter: a node that answers the contract (docs/contract.md) and has no consensus yet.
//
// Each node keeps a map of its own, so that the cluster has as many truths as nodes. Chapters 1 to 4 are done. Chapters 5 to 8 are yours;
// README.md says how to go on.
package main

import (
	"bufio"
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
	peers      = peersFrom(os.Getenv("RAFT_PEERS")) // the others, by their names
	voters     = strings.FieldsFunc(os.Getenv("RAFT_VOTERS"), func(r rune) bool { return r == ',' })
	listenPeer = os.Getenv("RAFT_LISTEN_PEER")
	listenHTTP = os.Getenv("RAFT_LISTEN_CLIENT")
	data       = os.Getenv("RAFT_DATA")
	token      = os.Getenv("RAFT_CLUSTER_TOKEN") // of calls that change the cluster
	// In milliseconds: "50", and "150-300", from which to draw each election timeout.
	heartbeat = os.Getenv("RAFT_HEARTBEAT_MS")
	election  = os.Getenv("RAFT_ELECTION_MS")
	// Compact the log after about this number of entries.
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

// trace prints what this node does, so that the lab can say which rule of Raft was broken (docs/trace.md). The fields are names and values in
// turn. Println writes a line in one piece and at once.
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

// Object is the body of an answer.
type Object = map[string]any

// Registers is one map, and a lock, because each request has a goroutine of its own. The value of a key that was never written is nil.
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

// ---- Chapter 3: the contract's HTTP side. Go's server keeps connections and sends answers without delay by itself.

const (
	valueBytesMax = 64 << 10
	// A compare-and-set carries two values, and JSON may spell a byte as six characters.
	bodyBytesMax = 1 << 20
)

var keyPattern = regexp.MustCompile(`^[A-Za-z0-9._-]{1,256}$`)

// Problem is an answer that says no. Chapter 6 is about which "no" may be said when.
type Problem struct {
	Status int    `json:"status"`
	Type   string `json:"type"`
	Title  string `json:"title"`
	Leader string `json:"leader,omitempty"`
}

func (p Problem) Error() string { return p.Title }

// The contract's refusals.
var (
	badRequest       = func(title string) Problem { return Problem{400, "bad-request", title, ""} }
	unauthorized     = Problem{401, "unauthorized", "the cluster token is missing or wrong", ""}
	notFound         = Problem{404, "not-found", "there is no such route", ""}
	notAllowed       = Problem{405, "method-not-allowed", "this route does not take this method", ""}
	changeInProgress = Problem{409, "change-in-progress", "another change is open", ""}
	staleConfig      = Problem{412, "stale-configuration", "another configuration is in force", ""}
	tooLarge         = Problem{413, "too-large", "a value has at most 65,536 bytes", ""}
	unsupportedMedia = Problem{415, "unsupported-media-type", "a body is application/json", ""}
	noIfMatch        = Problem{428, "precondition-required", "If-Match is to hold the ETag of GET /membership", ""}
	unsupported      = Problem{501, "unsupported", "this node does not have this feature", ""}
	// Only where the request was certainly not appended.
	notLeader = func(leader string) Problem { return Problem{503, "not-leader", me + " does not lead", leader} }
	// From then on.
	maybe = Problem{504, "maybe", "it may take effect, or may have", ""}
)

func serve(writer http.ResponseWriter, request *http.Request) {
	status, contentType := 200, "application/json"
	body, err := route(request)
	if err != nil {
		problem := Problem{Status: 500, Title: err.Error()} // its effect is unknown
		errors.As(err, &problem)
		status, contentType, body = problem.Status, "application/problem+json", problem
	}
	writer.Header().Set("Content-Type", contentType)
	writer.WriteHeader(status)
	writer.Write(mustMarshal(body))
}

// A call of a client names a register. It returns the body of a 200, or a Problem.
type call func(key string, request *http.Request) (any, error)

func route(request *http.Request) (any, error) {
	// The path is split before its percent-encoding is taken off: an encoded slash is part of a key, and makes it a bad one.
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
		return nil, badRequest("a key is 1 to 256 characters out of A-Z a-z 0-9 . _ -, and not . or ..")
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

// fieldsOf reads a body: a JSON object with just these fields, each a string or null.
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
		return nil, badRequest("the body is an object with " + strings.Join(names, " and "))
	}
	for _, name := range names {
		value, isThere := fields[name]
		if !isThere {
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

// ---- Chapter 4: a disk that appends, and flushes before it returns.

// Disk is a file with one JSON value a line.
type Disk struct{ file *os.File }

// OpenDisk returns the lines that were written before. A last line without its end was never flushed, and is dropped.
func OpenDisk(name string) (disk *Disk, lines [][]byte, err error) {
	file, err := os.OpenFile(filepath.Join(data, name), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, nil, err
	}
	length := int64(0)
	for reader := bufio.NewReader(file); ; {
		line, err := reader.ReadBytes('\n')
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, nil, err
		}
		lines = append(lines, line)
		length += int64(len(line))
	}
	_, err = file.Seek(length, io.SeekStart)
	return &Disk{file}, lines, errors.Join(err, file.Truncate(length))
}

// Append returns when the values are on disk. After an error it is unknown what is there: end the node.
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

// ---- Chapter 5: elections (Raft §5.2, §5.4.1). Yours.
//
// Keep a term, a vote and a role, and ask for votes when no leader was heard for a time drawn from election:
//
//	var answer VoteAnswer
//	isAnswered := peers["n2"].Call("RequestVote", VoteRequest{Term: 5, LastLogIndex: 12, LastLogTerm: 4}, &answer)
//
// Term and vote go to a Disk before any answer that rests on them. In between, when they are on disk and nobody has heard of them yet, tell
// the lab:
//
//	trace("vote", "term", term, "vote", vote)
//
// docs/trace.md has the other lines, for the chapters to come. When you print them all, list the feature "trace" below. When the next two
// functions do what Figure 2 says, list "rpc": the lab can then ask your node each rule of the paper.

// requestVote is the receiver's part of RequestVote in Figure 2.
func requestVote(request VoteRequest) VoteAnswer {
	return VoteAnswer{}
}

// appendEntries is the receiver's part of AppendEntries. Without entries it is a heartbeat; chapter 6 is about the others.
func appendEntries(request AppendRequest) AppendAnswer {
	return AppendAnswer{}
}

// status is written by chapter 5. Until then there is no leader, and every node says so.
func status() any {
	return Object{"id": me, "role": "follower", "term": 0, "leader": nil, "features": []string{}}
}

// ---- Chapter 6: replication (Raft §5.3, §5.4.2). Yours.
//
// Writes go into the leader's log, then to the others, and into Registers when a majority has them: only then is the answer 200. A node that
// does not lead returns notLeader("n2"), if it certainly appended nothing; from then on it is maybe.

// ---- Chapter 7: reads (thesis §6.4). Yours.
//
// A leader may have been deposed without knowing it. The first way that is right: put reads into the log as well.

// ---- Chapter 8: the persistent log (Raft, figure 2). Yours.
//
// Entries go to a Disk before they are acknowledged, and come back from it when the node starts. Then list features, one at a time.

func main() {
	go serveCalls(listenPeer, map[string]func([]byte) (any, error){
		"RequestVote":   answering(requestVote),
		"AppendEntries": answering(appendEntries),
	})
	fmt.Printf("%s serves at %s\n", me, listenHTTP)
	log.Fatal(http.ListenAndServe(listenHTTP, http.HandlerFunc(serve)))
}
