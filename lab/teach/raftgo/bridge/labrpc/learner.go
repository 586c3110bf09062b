package labrpc

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// A learner plays the followers of one instance of the student's Raft, and records that instance's requests.
type learner struct {
	commands int64 // the number of commands that the leader has accepted
	*Server
	leader reflect.Value

	lock       sync.Mutex // guards the fields below
	requests   []request
	respond    func(m *method, args reflect.Value, to int) reflect.Value // for appends; an invalid reply is lost
	hasReached map[int]bool
	// traitsLock is held for writing while the traits change, because replies are built from them.
	traitsLock sync.RWMutex
}

type request struct {
	*method
	args reflect.Value
	to   int
}

func (r request) hasEntries() bool { return r.entriesIn(r.args).Len() > 0 }

func (l *learner) handle(to int, name string, args, reply reflect.Value) bool {
	<-l.ready
	m := l.method(name)
	if to == modelID || !args.IsValid() || m.call != "" && args.Type() != m.args {
		return false
	}
	args = copyOf(args)
	l.lock.Lock()
	l.requests = append(l.requests, request{m, args, to})
	respond := l.respond
	l.lock.Unlock()
	var built reflect.Value
	if m.call == "RequestVote" {
		built = l.grant(m, args, to)
	} else if m.call == "AppendEntries" && respond != nil {
		built = respond(m, args, to)
	}
	// A leader that ignores the replies to its heartbeats may pass nil for them.
	return built.IsValid() && (!reply.IsValid() || unpack(packed(built.Interface()), reply.Addr().Interface()))
}

// grant returns the reply that grants a vote. The first request shows which method handles votes and how it
// describes an empty log. That method's replies are learned here, before the first reply is built.
func (l *learner) grant(m *method, args reflect.Value, to int) reflect.Value {
	l.update(func() {
		if traits.Handlers["RequestVote"] == "" && !m.isForPreVotes {
			traits.Handlers["RequestVote"], traits.Vote = m.name, m.positionIn(args, "lastLog")
			// A model can tell candidates apart only if the field with the sender is filled in.
			for _, f := range m.inArgs.others {
				if e := explain(f, m.call, []sample{{args, situation{from: modelID, to: to}}}); e.Meaning == "from" {
					m.noteExtra(f, m.call, e)
				}
			}
			l.learnOutcome(m)
		}
		if m.isPreVote(args) && traits.PreVote == nil {
			l.learnPreVotes(m, args)
		}
	})
	return l.accept(m, args, to)
}

func (l *learner) accept(m *method, args reflect.Value, to int) reflect.Value {
	l.traitsLock.RLock()
	defer l.traitsLock.RUnlock()
	if !m.isMapped() {
		return reflect.Value{}
	}
	term := m.inArgs.get(args, "term")
	if m.isPreVote(args) && traits.PreVote != nil {
		term -= traits.PreVote.Request
	}
	// An incomplete reply is good enough here, because the learner reports no failures.
	reply, _ := l.replyFor(m, args, to, response{Term: term, Success: true, VoteGranted: true})
	return reply
}

// update changes the traits while no reply is being built.
func (l *learner) update(change func()) {
	l.traitsLock.Lock()
	defer l.traitsLock.Unlock()
	change()
}

func (l *learner) respondWith(respond func(m *method, args reflect.Value, to int) reflect.Value) {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.respond, l.hasReached = respond, map[int]bool{}
}

// isFirstTo returns true once for each peer after each call of respondWith.
func (l *learner) isFirstTo(peer int) bool {
	l.lock.Lock()
	defer l.lock.Unlock()
	isFirst := !l.hasReached[peer]
	l.hasReached[peer] = true
	return isFirst
}

// sent returns the matching requests of the leader so far.
func (l *learner) sent(matches func(request) bool) (found []request) {
	l.lock.Lock()
	requests := l.requests
	l.lock.Unlock()
	for _, r := range requests {
		if matches(r) {
			found = append(found, r)
		}
	}
	return found
}

// highest returns the highest value in any append so far.
func (l *learner) highest(valueOf func(request) int64) int64 {
	highest := traits.Append.Index
	for _, r := range l.sent(func(r request) bool { return r.call == "AppendEntries" }) {
		if value := valueOf(r); value > highest {
			highest = value
		}
	}
	return highest
}

func (l *learner) lastIndex() int64 {
	return l.highest(func(r request) int64 { return r.lastIndexIn(r.args) })
}

func (l *learner) commitIndex() int64 {
	return l.highest(func(r request) int64 { return r.inArgs.get(r.args, "leaderCommit") - traits.CommitOffset })
}

// hasNoOp reports whether the leader has sent an entry that it was not given.
func (l *learner) hasNoOp() bool {
	return len(l.sent(func(r request) bool {
		entries := r.entriesIn(r.args)
		return entries.Len() > 0 && r.inEntry.fields["command"].of(entries.Index(0)).Interface() != learnerCommand
	})) > 0
}

// start gives the leader commands. It does not wait long, because some leaders hold their lock during an RPC.
func (l *learner) start(count int) {
	done := make(chan bool)
	go func() {
		defer close(done)
		for i := 0; i < count; i++ {
			if l.leader.MethodByName("Start").Call([]reflect.Value{reflect.ValueOf(learnerCommand)})[2].Bool() {
				atomic.AddInt64(&l.commands, 1)
			}
		}
	}()
	select {
	case <-done:
	case <-time.After(stepTimeout):
	}
}

// replicate gives the leader commands, accepts all appends, and reports whether the whole log is committed.
func (l *learner) replicate(count int) bool { return l.replicateWithout(modelID, count) }

// replicateWithout is like replicate, but loses the appends to one peer.
func (l *learner) replicateWithout(peer, count int) bool {
	l.respondWith(func(m *method, args reflect.Value, to int) reflect.Value {
		if to == peer {
			time.Sleep(10 * time.Millisecond) // some leaders retry at once
			return reflect.Value{}
		}
		return l.accept(m, args, to)
	})
	l.start(count)
	last := traits.Append.Index + atomic.LoadInt64(&l.commands) + oneIf(l.hasNoOp())
	return l.waitUntil(stepTimeout, func() bool { return l.commitIndex() >= last })
}

func (l *learner) waitUntil(limit time.Duration, isDone func() bool) bool {
	for end := time.Now().Add(limit); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if isDone() {
			return true
		}
	}
	return false
}
