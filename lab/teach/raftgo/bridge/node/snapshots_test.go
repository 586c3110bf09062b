package main

import (
	"bytes"
	"encoding/gob"
	"encoding/hex"
	"reflect"
	"testing"

	"bridge/contract"
	"bridge/tester1"
)

// A wrapping Raft persists the service's snapshot in a format of its own.
type wrapping struct {
	*tester.Persister
	wrap func(data []byte) []byte
}

func (w wrapping) GetState() (int, bool) { return 1, false }

func (w wrapping) Snapshot(_ int, data []byte) { w.Save(nil, w.wrap(data)) }

func inStruct(data []byte) []byte {
	var wrapped bytes.Buffer
	gob.NewEncoder(&wrapped).Encode(struct {
		Index int
		Data  []byte
		Term  int
	}{99, data, 98})
	return wrapped.Bytes()
}

func TestAWrappedSnapshotSurvivesARestart(t *testing.T) {
	for name, wrap := range map[string]func([]byte) []byte{
		"struct":  inStruct,
		"encoded": func(data []byte) []byte { return []byte(hex.EncodeToString(data)) },
	} {
		persister, folder := tester.MakePersister(), t.TempDir()
		persister.Forget()
		start := func() *service {
			s := newService("n1", 0)
			s.resume(folder, persister.ReadSnapshot())
			s.student = student{reflect.ValueOf(wrapping{persister, wrap}), reflect.ValueOf(persister), false, true}
			close(s.made)
			return s
		}
		before := start()
		for index := 1; index <= 3; index++ {
			before.applyCommand(index, string(contract.TextOf(contract.Command{Do: "put", Key: "Applied", To: text(`{"Values":{`)})))
			before.compact()
		}
		after := start()
		if status := after.Status().(*status); !reflect.DeepEqual(after.registers, before.registers) || status.SnapshotIndex != 3 {
			t.Errorf("%s: got %+v and %v", name, after.registers, status)
		}
	}
}

// Raft can persist a leader's snapshot and crash before the service receives it.
func TestAWrappedSnapshotIsFoundWithoutACopy(t *testing.T) {
	registers := contract.NewRegisters()
	registers.Apply(7, "")
	for _, saved := range [][]byte{inStruct(pack(registers)), contract.TextOf(struct{ Data []byte }{pack(registers)})} {
		s := newService("n1", 0)
		if s.resume(t.TempDir(), saved); s.registers.Applied != 7 {
			t.Errorf("got %+v", s.registers)
		}
	}
}

func TestALeadersSnapshotIsCopiedFromItsRequest(t *testing.T) {
	registers, persister, folder := contract.NewRegisters(), tester.MakePersister(), t.TempDir()
	registers.Apply(7, "")
	persister.Forget()
	before, after := newService("n1", 0), newService("n1", 0)
	before.resume(folder, nil)
	before.student.persister = reflect.ValueOf(persister)
	before.keepCopy(inStruct(pack(registers)))
	if after.resume(folder, []byte(hex.EncodeToString(pack(registers)))); after.registers.Applied != 7 {
		t.Errorf("got %+v", after.registers)
	}
}
