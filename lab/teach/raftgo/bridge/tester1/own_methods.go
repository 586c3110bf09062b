package tester

import (
	"bytes"
	"sync"
)

// A raftLabFields has the fields of the course's own Persister. A method of that type that a student has added or
// changed runs on this copy (see lab/teach/raftgo/own-persister.ts).
type raftLabFields struct {
	sync.RWMutex
	mu                  sync.RWMutex
	raftstate, snapshot []byte
}

// raftLabEdit returns a copy of the saved data, and a function that saves the changes made to the copy. The
// Persister is locked in between.
func (p *Persister) raftLabEdit() (*raftLabFields, func()) {
	p.lock.Lock()
	p.raftLabOpen()
	copied := &raftLabFields{raftstate: append([]byte(nil), p.state...), snapshot: append([]byte(nil), p.snapshot...)}
	return copied, func() {
		defer p.lock.Unlock()
		if !bytes.Equal(copied.raftstate, p.state) || !bytes.Equal(copied.snapshot, p.snapshot) {
			p.raftLabSave(copied.raftstate, copied.snapshot)
		}
	}
}
