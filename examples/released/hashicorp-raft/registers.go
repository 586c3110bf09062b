package main

import (
	"encoding/json"
	"io"
	"sync"

	"bridge/contract"

	"github.com/hashicorp/raft"
)

// registers is the state machine. The mutex ensures that the applied index and the hash are read as a
// matching pair, because the lab compares those pairs across nodes.
type registers struct {
	mutex sync.Mutex
	*contract.Registers
	snapshotIndex int
}

func newRegisters() *registers { return &registers{Registers: contract.NewRegisters()} }

// Apply executes a committed read or write, and returns the response body.
func (r *registers) Apply(entry *raft.Log) any {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	_, response := r.Registers.Apply(int(entry.Index), string(entry.Data))
	return response
}

// read returns the response body for a read.
func (r *registers) read(key string) json.RawMessage {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.Read(key)
}

// progress returns the last applied index, the hash of the entries up to it, and the index of the latest
// snapshot.
func (r *registers) progress() (index int, hash string, snapshotIndex int) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.Applied, r.Hash, r.snapshotIndex
}

// Snapshot serialises the state under the mutex. Persist stores it later.
func (r *registers) Snapshot() (raft.FSMSnapshot, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	text, err := json.Marshal(r.Registers)
	return &snapshot{r, r.Applied, text}, err
}

// Restore loads a snapshot, after a restart or from the leader.
func (r *registers) Restore(stored io.ReadCloser) error {
	defer stored.Close()
	restored := contract.NewRegisters()
	if err := json.NewDecoder(stored).Decode(restored); err != nil {
		return err
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.Registers, r.snapshotIndex = restored, restored.Applied
	return nil
}

type snapshot struct {
	registers *registers
	index     int
	text      []byte
}

func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s.text); err != nil {
		sink.Cancel()
		return err
	}
	if err := sink.Close(); err != nil {
		return err
	}
	s.registers.mutex.Lock()
	defer s.registers.mutex.Unlock()
	s.registers.snapshotIndex = max(s.registers.snapshotIndex, s.index)
	return nil
}

func (s *snapshot) Release() {}
