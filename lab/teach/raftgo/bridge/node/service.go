package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"bridge/contract"
)

// The service applies the entries from applyCh to the registers, like the course's key-value server.
type service struct {
	me            string
	snapshotEvery int
	tasks         chan func() // for the goroutine that reads applyCh
	features      []string
	idPrefix      string
	lastID        int64
	copyPath      string // the file in which keepCopy stores a snapshot
	copyLock      sync.Mutex
	isRestart     bool // whether the student's Raft had persisted any state before this start

	made    chan bool // closed when the student's Make has returned
	student student

	lock       sync.Mutex // guards the fields below
	registers  *contract.Registers
	waiters    map[string]waiter // by the command's text, because IDs repeat in the simulator, whose clock always starts alike
	order      applyOrder
	snapshotAt int
	installed  int
	term       int // from the latest GetState
	leads      bool
	leader     string // the leader of leaderTerm
	leaderTerm int
	// The highest term that the student's Raft must have persisted. GetState may return a later one, because
	// Raft needs a term on disk only before the node responds or leads in it.
	persistedTerm int
	wrongStarts   int // how many times in a row Start has returned a wrong index
}

type waiter struct {
	index    int                  // the index that Start returned
	term     int                  // the term in which Start accepted the command; 0 until Start returns
	response chan json.RawMessage // receives nil if the outcome is unknown
}

func newService(me string, snapshotEvery int) *service {
	return &service{
		me: me, snapshotEvery: snapshotEvery, tasks: make(chan func(), 1), made: make(chan bool), registers: contract.NewRegisters(),
		order:   applyOrder{warn: printWarning, fail: exitOutOfOrder},
		waiters: map[string]waiter{}, idPrefix: me + "-" + strconv.FormatInt(time.Now().UnixNano()/1e6%1e9, 36) + "-",
	}
}

// Submit appends a command to the log, and waits until it is applied.
func (s *service) Submit(command contract.Command) (json.RawMessage, error) {
	if !s.isMade() {
		return nil, s.refusal()
	}
	command.ID = s.idPrefix + strconv.FormatInt(atomic.AddInt64(&s.lastID, 1), 36)
	text, response := string(contract.TextOf(command)), make(chan json.RawMessage, 1)
	// Register the waiter before calling Start, because the entry may be applied before Start returns.
	s.lock.Lock()
	s.waiters[text] = waiter{response: response}
	s.lock.Unlock()
	index, term, leads := s.student.start(text)
	s.lock.Lock()
	if !leads {
		delete(s.waiters, text)
		s.lock.Unlock()
		return nil, s.refusal()
	}
	if _, isWaiting := s.waiters[text]; isWaiting {
		s.waiters[text] = waiter{index, term, response}
	}
	s.lock.Unlock()
	if result := <-response; result != nil {
		return result, nil
	}
	return nil, contract.Maybe()
}

func (s *service) isMade() bool {
	select {
	case <-s.made:
		return true
	default:
		return false
	}
}

func (s *service) refusal() error {
	s.lock.Lock()
	defer s.lock.Unlock()
	return contract.NotLeader(s.me, s.knownLeader())
}

// knownLeader returns the leader of the current term if that is another node, or else nil. The caller holds
// the lock.
func (s *service) knownLeader() *string {
	if leader := s.leader; leader != "" && s.leaderTerm == s.term && leader != s.me {
		return &leader
	}
	return nil
}

// onLeader learns the current leader from incoming RPCs.
func (s *service) onLeader(leader string, term int) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if term > s.leaderTerm {
		s.leader, s.leaderTerm = leader, term
	}
}

// onRequest returns a function to call when the student's Raft responds to the request that has just arrived.
// By then, that Raft must have persisted the term that it has now (Figure 2).
func (s *service) onRequest() func() {
	s.lock.Lock()
	defer s.lock.Unlock()
	term := s.term
	return func() {
		s.lock.Lock()
		defer s.lock.Unlock()
		if term > s.persistedTerm {
			s.persistedTerm = term
		}
	}
}

// ledTerm returns the term in which this node was leader at the last poll, or 0.
func (s *service) ledTerm() int {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.leads {
		return s.term
	}
	return 0
}

// routeFor returns a handler that has the reader of applyCh run the task.
func (s *service) routeFor(task func()) contract.AdminHandler {
	return func(*contract.Request) (int, error) {
		select {
		case s.tasks <- task:
		default: // a task is already pending
		}
		return 202, nil
	}
}

// pollState calls GetState and records the result. If this node has lost its leadership, it also ends the
// client requests that it had accepted as leader. Their outcome is unknown, because their entries might never
// be applied.
func (s *service) pollState() (int, bool) {
	term, leads := s.student.state()
	s.lock.Lock()
	defer s.lock.Unlock()
	if term >= s.term {
		s.term, s.leads = term, leads
		if leads {
			s.persistedTerm = term
		}
	}
	for id, waiter := range s.waiters {
		if waiter.term != 0 && (waiter.term < term || waiter.term == term && !leads) {
			waiter.response <- nil
			delete(s.waiters, id)
		}
	}
	return term, leads
}

// apply consumes applyCh. It also takes the snapshots, because student code may assume that Snapshot is
// called from the goroutine that reads applyCh, as in the course's tests.
func (s *service) apply(applyCh reflect.Value) {
	for {
		which, received, _ := reflect.Select([]reflect.SelectCase{
			{Dir: reflect.SelectRecv, Chan: applyCh}, {Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s.tasks)},
		})
		if which == 1 {
			received.Interface().(func())()
			continue
		}
		message := message{received}
		noteDelivery(message)
		isStrict := s.isMade() && s.student.hasStrictTester && s.student.deliversSnapshots
		// Only this goroutine changes the registers, so it can read them without the lock.
		if problem := message.snapshotProblem(s.registers.Applied, isStrict); problem != "" {
			exitWith(problem)
		}
		if message.isSnapshot() {
			s.install(message)
		} else if index, text := message.command(); index > 0 && s.applyCommand(index, text) {
			s.compact()
		}
	}
}

// applyCommand applies an entry, and reports whether a snapshot is due.
func (s *service) applyCommand(index int, text string) bool {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.resumesAfterRestart(index) {
		exitUnsupported(fmt.Sprintf("after a restart, applyCh went on with entry %d without delivering the earlier entries "+
			"again. The course's tests allowed that until 2021, but the lab cannot rebuild its state machine without them", index),
			"To test restarts, do not persist lastApplied (Figure 2 lists it as volatile).")
	}
	if s.isRestart && !s.order.hasEntry && s.registers.Applied == 0 && index > 1 {
		exitWithoutSnapshot(index)
	}
	isStrict := s.snapshotAt > 0 && s.isMade() && s.student.hasStrictTester
	if !s.order.admits(index, s.registers.Applied, isStrict) {
		return false
	}
	command, response := s.registers.Apply(index, text)
	noteState(s.registers, command.Key)
	if waiter, isWaiting := s.waiters[text]; isWaiting {
		if waiter.term != 0 {
			s.checkStartIndex(waiter.index, index)
		}
		waiter.response <- response
		delete(s.waiters, text)
	}
	return s.snapshotEvery > 0 && index-s.snapshotAt >= s.snapshotEvery
}

func (s *service) install(message message) {
	<-s.made
	s.keepCopy(message.snapshot())
	if !s.student.takesSnapshot(message) {
		return
	}
	index := intOf(message.field("SnapshotIndex"))
	s.noteSnapshotIndex(index)
	s.lock.Lock()
	defer s.lock.Unlock()
	if last := s.registers.Applied; index != 0 && index < last {
		fmt.Printf("raft-lab: applyCh delivered a snapshot up to entry %d after entry %d\n", index, last)
		s.order.snapshot(index)
		return
	}
	s.restore(message.snapshot())
	s.installed++
}

func (s *service) compact() {
	<-s.made
	s.lock.Lock()
	index, isNew := s.registers.Applied, s.registers.Applied > s.snapshotAt
	data := pack(s.registers)
	s.lock.Unlock()
	if !isNew || !s.student.canSnapshot() {
		return
	}
	s.keepCopy(data)
	s.student.snapshot(index, data)
	s.noteSnapshotIndex(index)
	s.lock.Lock()
	s.snapshotAt = index
	s.lock.Unlock()
}

// Status serves GET /status. The field commitIndex holds the applied index, because the course's Raft API
// does not expose the commit index.
func (s *service) Status() interface{} {
	var saved []byte // read from disk, because some solutions persist a snapshot only with their next save
	if s.isMade() {
		s.pollState()
		saved = savedSnapshot(s.student.persister)
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	snapshotIndex := indexIn(saved)
	if snapshotIndex == 0 && len(saved) > 0 {
		snapshotIndex = s.snapshotAt
	}
	role, leader := "follower", s.knownLeader()
	if s.leads {
		role, leader = "leader", &s.me
	}
	applied := s.registers.Applied
	return &status{s.me, role, s.term, s.persistedTerm, leader, s.features, applied, applied, s.registers.Hash, snapshotIndex, s.installed}
}

type status struct {
	ID                 string   `json:"id"`
	Role               string   `json:"role"`
	Term               int      `json:"term"`
	PersistedTerm      int      `json:"persistedTerm"`
	Leader             *string  `json:"leader"`
	Features           []string `json:"features"`
	CommitIndex        int      `json:"commitIndex"`
	AppliedIndex       int      `json:"appliedIndex"`
	AppliedHash        string   `json:"appliedHash"`
	SnapshotIndex      int      `json:"snapshotIndex"`
	SnapshotsInstalled int      `json:"snapshotsInstalled"`
}
