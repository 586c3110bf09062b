package tester

import (
	"bytes"
	"sync"
)

// A raftLabFields has the fields of the course's own Persister. A method that a student has added to that type
// runs on this copy (see lab/raftgo/go-source.ts).
type raftLabFields struct {
	*Persister
	mu                  sync.RWMutex
	raftstate, snapshot []byte
}

// raftLabEdit returns a copy of the saved data, and a function that saves the changes made to the copy.
func (p *Persister) raftLabEdit() (*raftLabFields, func()) {
	state, snapshot := p.ReadRaftState(), p.ReadSnapshot()
	copied := &raftLabFields{Persister: p, raftstate: append([]byte{}, state...), snapshot: append([]byte{}, snapshot...)}
	return copied, func() {
		switch hasState, hasSnapshot := !bytes.Equal(copied.raftstate, state), !bytes.Equal(copied.snapshot, snapshot); {
		case hasState && hasSnapshot:
			p.Save(copied.raftstate, copied.snapshot)
		case hasState:
			p.SaveRaftState(copied.raftstate)
		case hasSnapshot:
			p.SaveSnapshot(copied.snapshot)
		}
	}
}
