package main

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"

	"bridge/contract"
)

// pack encodes a snapshot in the same format as the course's tests (the last index, then a list), because
// some student solutions decode the snapshot.
func pack(registers *contract.Registers) []byte {
	var data bytes.Buffer
	encoder := gob.NewEncoder(&data)
	encoder.Encode(registers.Applied)
	encoder.Encode([]interface{}{string(contract.TextOf(registers))})
	return data.Bytes()
}

// compactModel is a labrpc.Compact.
func compactModel(raft reflect.Value, index int) bool {
	model, registers := student{raft: raft, deliversSnapshots: true}, contract.NewRegisters()
	registers.Applied = index
	if model.canSnapshot() {
		model.snapshot(index, pack(registers))
	}
	return model.canSnapshot()
}

// restore loads a snapshot that pack has encoded. The caller holds the lock, or no other goroutine has
// started yet.
func (s *service) restore(data []byte) {
	var index int
	var list []interface{}
	next := contract.NewRegisters()
	decoder := gob.NewDecoder(bytes.NewReader(data))
	if decoder.Decode(&index) != nil || decoder.Decode(&list) != nil || len(list) != 1 || json.Unmarshal([]byte(list[0].(string)), next) != nil {
		log.Fatal("raft-lab: the snapshot cannot be decoded; Raft must return the bytes passed to Snapshot unchanged")
	}
	s.load(next)
}

func (s *service) load(registers *contract.Registers) {
	s.registers, s.snapshotAt = registers, registers.Applied
	s.order.snapshot(registers.Applied)
	noteState(registers, "")
}

// resume loads the snapshot that the student's Raft has persisted. The course's tests did not read that
// snapshot until 2022, so a Raft may persist it in a format of its own. If the service cannot find its bytes in
// that format, it loads its own copy.
func (s *service) resume(folder string, saved []byte) {
	s.copyPath = filepath.Join(folder, "service-snapshot")
	if len(saved) == 0 {
		return
	}
	if found := registersIn(saved); found != nil {
		s.load(found)
	} else if copied, err := os.ReadFile(s.copyPath); err == nil {
		s.restore(copied)
	} else {
		s.restore(saved)
	}
}

var base64Text = regexp.MustCompile(`[A-Za-z0-9+/]{64,}=*`)

// registersIn returns the service's snapshot that occurs in data, or nil. A struct around the snapshot holds it
// unchanged if the struct is encoded as gob, and in base64 if it is encoded as JSON.
func registersIn(data []byte) *contract.Registers {
	if at := bytes.Index(data, []byte(`{"Values":`)); at >= 0 {
		found := contract.NewRegisters()
		if json.NewDecoder(bytes.NewReader(data[at:])).Decode(found) == nil {
			return found
		}
	}
	for _, text := range base64Text.FindAll(data, -1) {
		decoded, _ := base64.StdEncoding.DecodeString(string(text))
		if found := registersIn(decoded); found != nil {
			return found
		}
	}
	return nil
}

// indexIn returns the last index of the service's snapshot that occurs in data, or 0 if none does.
func indexIn(data []byte) (index int) {
	const key = `,"Applied":`
	if at := bytes.LastIndex(data, []byte(key)); at >= 0 {
		fmt.Fscan(bytes.NewReader(data[at+len(key):]), &index)
	}
	return index
}

// keepCopy stores the snapshot in data for resume, before the student's Raft can discard the entries in it. A
// snapshot holds only committed state, so the copy does no harm if that Raft then rejects the snapshot. No copy
// is needed once that Raft is seen to persist the service's bytes, or if the course's tests require it to.
func (s *service) keepCopy(data []byte) {
	if s.copyPath == "" || s.student.hasStrictTester || indexIn(savedSnapshot(s.student.persister)) > 0 {
		return
	}
	s.copyLock.Lock()
	defer s.copyLock.Unlock()
	older, _ := os.ReadFile(s.copyPath)
	found := registersIn(data)
	if found == nil || found.Applied <= indexIn(older) {
		return
	}
	orDie(os.WriteFile(s.copyPath+".new", pack(found), 0o644))
	flush(s.copyPath + ".new")
	orDie(os.Rename(s.copyPath+".new", s.copyPath))
	flush(filepath.Dir(s.copyPath))
}

// noteSnapshotIndex stores the index of the snapshot that the student's Raft has just accepted, so that the
// service can tell after a restart whether that Raft has lost the snapshot. A failed write is ignored, because
// a missing index only turns a failure into a skipped test.
func (s *service) noteSnapshotIndex(index int) {
	path := s.copyPath + "-index"
	if isTesterLenient() && os.WriteFile(path, []byte(strconv.Itoa(index)), 0o644) == nil {
		flush(path)
		flush(filepath.Dir(path))
	}
}

// latestSnapshotIndex returns the index that noteSnapshotIndex has stored, or 0.
func (s *service) latestSnapshotIndex() int {
	text, _ := os.ReadFile(s.copyPath + "-index")
	index, _ := strconv.Atoi(string(text))
	return index
}

func flush(path string) {
	file, err := os.Open(path)
	orDie(err)
	file.Sync()
	file.Close()
}
