package raft

import (
	"bytes"
	"encoding/gob"
	"log"

	"bridge/eraftpb"
	student "bridge/student"
	"bridge/tester1"
)

// A disk implements TinyKV's Storage interface. It needs no lock, because the student's code is always called
// with Raft.lock held.
type disk struct {
	persister *tester.Persister
	state     eraftpb.HardState
	entries   []eraftpb.Entry // entries[0] holds only the index and term of the last discarded entry
	snapshot  []byte
	covered   uint64 // the index of the snapshot's last entry
	voters    []uint64
}

type saved struct {
	Term, Vote, Commit, Covered uint64
	Entries                     []Entry
}

func openDisk(persister *tester.Persister, voters int) *disk {
	d := &disk{persister: persister, entries: make([]eraftpb.Entry, 1), snapshot: persister.ReadSnapshot()}
	for id := 1; id <= voters; id++ {
		d.voters = append(d.voters, uint64(id))
	}
	if state := persister.ReadRaftState(); len(state) > 0 {
		var last saved
		if err := gob.NewDecoder(bytes.NewReader(state)).Decode(&last); err != nil {
			log.Fatal("raft-lab: the disk cannot be read: ", err)
		}
		d.state = eraftpb.HardState{Term: last.Term, Vote: last.Vote, Commit: last.Commit}
		d.entries, d.covered = messageEntries(last.Entries), last.Covered
	}
	return d
}

// save persists the state, snapshot and entries of a Ready before it returns.
func (d *disk) save(ready student.Ready) {
	state, metadata := ready.HardState, ready.Snapshot.Metadata
	hasState, hasSnapshot := state.Term > 0 || state.Vote > 0 || state.Commit > 0, metadata != nil && metadata.Index > 0
	if !hasState && !hasSnapshot && len(ready.Entries) == 0 {
		return
	}
	if hasState {
		d.state = state
	}
	if hasSnapshot {
		d.entries, d.snapshot = []eraftpb.Entry{{Index: metadata.Index, Term: metadata.Term}}, ready.Snapshot.Data
		d.covered = metadata.Index
	}
	for i, entry := range ready.Entries {
		at := entry.Index - d.entries[0].Index
		if entry.Index <= d.entries[0].Index {
			continue
		}
		if at > uint64(len(d.entries)) {
			log.Fatalf("raft-lab: Ready.Entries has a gap: entry %d follows entry %d", entry.Index, d.last())
		}
		d.entries = append(d.entries[:at:at], ready.Entries[i:]...)
		break
	}
	d.write()
}

// compact stores a snapshot, and discards the entries before its last one. TinyKV's store also keeps the last
// applied entry, and some solutions rely on that.
func (d *disk) compact(index uint64, data []byte) {
	if index > d.covered && index <= d.last() {
		d.entries = append([]eraftpb.Entry{}, d.entries[index-1-d.entries[0].Index:]...)
		d.entries[0].Data = nil
		d.snapshot, d.covered = data, index
		d.write()
	}
}

func (d *disk) write() {
	var state bytes.Buffer
	if err := gob.NewEncoder(&state).Encode(saved{d.state.Term, d.state.Vote, d.state.Commit, d.covered, entriesOf(d.entries)}); err != nil {
		log.Fatal("raft-lab: ", err)
	}
	d.persister.Save(state.Bytes(), d.snapshot)
}

func (d *disk) last() uint64 { return d.entries[0].Index + uint64(len(d.entries)) - 1 }

// InitialState returns an empty ConfState, because the voters are passed in Config.peers, as in TinyKV's own
// tests.
func (d *disk) InitialState() (eraftpb.HardState, eraftpb.ConfState, error) {
	return d.state, eraftpb.ConfState{}, nil
}

func (d *disk) Entries(from, to uint64) ([]eraftpb.Entry, error) {
	first := d.entries[0].Index
	if from <= first {
		return nil, student.ErrCompacted
	}
	if from > to || to > d.last()+1 {
		return nil, student.ErrUnavailable
	}
	return append([]eraftpb.Entry{}, d.entries[from-first:to-first]...), nil
}

func (d *disk) Term(index uint64) (uint64, error) {
	if index < d.entries[0].Index {
		return 0, student.ErrCompacted
	}
	if index > d.last() {
		return 0, student.ErrUnavailable
	}
	return d.entries[index-d.entries[0].Index].Term, nil
}

func (d *disk) FirstIndex() (uint64, error) { return d.entries[0].Index + 1, nil }

func (d *disk) LastIndex() (uint64, error) { return d.last(), nil }

func (d *disk) Snapshot() (eraftpb.Snapshot, error) {
	term, err := d.Term(d.covered)
	return *d.snapshotAt(d.covered, term, d.snapshot), err
}

func (d *disk) snapshotAt(index, term uint64, data []byte) *eraftpb.Snapshot {
	return &eraftpb.Snapshot{
		Data: data, Metadata: &eraftpb.SnapshotMetadata{Index: index, Term: term, ConfState: &eraftpb.ConfState{Nodes: d.voters}},
	}
}

func entryOf(entry eraftpb.Entry) Entry {
	if len(entry.Data) == 0 {
		return Entry{entry.Term, entry.Index, nil}
	}
	return Entry{entry.Term, entry.Index, string(entry.Data)}
}

func entriesOf(entries []eraftpb.Entry) []Entry {
	list := make([]Entry, len(entries))
	for i, entry := range entries {
		list[i] = entryOf(entry)
	}
	return list
}

func messageEntries(entries []Entry) []eraftpb.Entry {
	list := make([]eraftpb.Entry, len(entries))
	for i, entry := range entries {
		list[i] = eraftpb.Entry{Term: entry.Term, Index: entry.Index}
		if text, isText := entry.Command.(string); isText {
			list[i].Data = []byte(text)
		}
	}
	return list
}
