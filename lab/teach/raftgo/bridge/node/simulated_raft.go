//go:build wasip1
// +build wasip1

package main

import (
	"net/url"
	"os"
	"reflect"
	"strconv"
	"strings"
	"time"

	"bridge/contract"
	"bridge/host"
	"bridge/labrpc"
	"bridge/schedule"
)

const (
	// Polling takes a step of the simulator, so it is less frequent than in a process.
	pollInterval     = 100 * time.Millisecond
	diskPollInterval = 5 * time.Millisecond
)

var (
	server  *labrpc.Server
	handler contract.Handler
	// The stacks of the goroutines that are sending on applyCh, in the order in which they will be received.
	senders []string
)

// serve runs the student's Raft under the lab's service.
func serve(data string) {
	if !countsFromZero {
		labrpc.Recall(data)
	}
	persister, applyCh := newPersister(), newApplyCh(0)
	persister.MethodByName("WaitBeforeWrites").Call([]reflect.Value{reflect.ValueOf(awaitDisk)})
	if host.RecordsStacks {
		recordStacks(applyCh)
	}
	var service *service
	service, server, handler = startNode(data, persister, applyCh)
	handler.AdminRoutes["stall"] = service.routeFor(schedule.Hold)
	if host.RecordsStacks {
		recordFields(service.student.raft)
		schedule.Watch(service.student.raft, os.Getenv("RAFT_LAB_PACKAGE"), func(change string) {
			host.Emit(host.Change, 0, append([]byte(change), host.OwnStack()...))
		})
	}
	host.Emit(host.Ready, 0, nil)
	service.keepPolling(pollInterval)
}

func servePeer(id int, text []byte) { server.Handle(id, text) }

func awaitDisk() {
	for host.IsDiskStalled() == 1 {
		time.Sleep(diskPollInterval)
	}
}

func recordStacks(applyCh reflect.Value) {
	schedule.OnSend = func(channel interface{}) {
		if reflect.ValueOf(channel).Pointer() == applyCh.Pointer() {
			senders = append(senders, string(host.OwnStack()))
		}
	}
}

// noteDelivery is called for each message from applyCh.
func noteDelivery(m message) {
	if !host.RecordsStacks {
		return
	}
	stack := ""
	if len(senders) > 0 {
		stack, senders = senders[0], senders[1:]
	}
	recordApplied(m, stack)
	// A snapshot without its flag or its data counts too, because its rejection needs a line.
	isFlagged := m.has("SnapshotValid") && !m.isFalse("SnapshotValid")
	if m.isSnapshot() || m.isFalse("CommandValid") && (isFlagged || len(m.snapshot()) > 0) {
		host.Emit(host.Delivery, intOf(m.field("SnapshotIndex")), []byte("snapshot\n"+stack))
	} else if index, _ := m.command(); index > 0 {
		host.Emit(host.Delivery, index, []byte("entry\n"+stack))
	}
}

// noteState is called after a command for this key was applied, and without a key after a no-op or a snapshot.
func noteState(registers *contract.Registers, key string) {
	host.Emit(host.State, registers.Applied, []byte(registers.Hash+" "+key))
}

// serveClient handles a request whose lines are the method, the path, the headers, an empty line and the body.
func serveClient(id int, text string) {
	end := strings.Index(text, "\n\n")
	lines, header := strings.Split(text[:end], "\n"), contract.Header{}
	for i := 2; i+1 < len(lines); i += 2 {
		header.Set(lines[i], lines[i+1])
	}
	address := &url.URL{RawPath: lines[1]}
	address.Path, _ = url.PathUnescape(lines[1])
	request := &contract.Request{Method: lines[0], URL: address, Header: header, Body: strings.NewReader(text[end+2:])}
	handler.ServeHTTP(&clientResponse{id: id, header: contract.Header{}}, request)
}

// A clientResponse is sent as three lines: the status, the content type and the body.
type clientResponse struct {
	id, status int
	header     contract.Header
}

func (r *clientResponse) Header() contract.Header { return r.header }

func (r *clientResponse) WriteHeader(status int) { r.status = status }

func (r *clientResponse) Write(body []byte) (int, error) {
	head := strconv.Itoa(r.status) + "\n" + r.header.Get("content-type") + "\n"
	host.Emit(host.ClientResponse, r.id, append([]byte(head), body...))
	return len(body), nil
}

func recordApplied(m message, stack string) {
	recording.isBusy = true
	text := recording.watcher.JSON(m.value)
	host.Emit(host.Applied, len(text), append(text, stack...))
	recording.isBusy = false
}
