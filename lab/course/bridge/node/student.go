package main

import (
	"reflect"

	"bridge/labrpc"
	"bridge/raft"
)

// A student is somebody's Raft, with the persister that it was given. Each year of the course has other types, in other packages: hence the reflection.
type student struct {
	raft, persister reflect.Value
	// Whether the course's snapshot tests fail an entry that is applied again. They do since 2022.
	hasStrictTester bool
}

// makeStudent calls Make(peers, me, persister, applyCh). A persister that forgets keeps nothing on disk.
func makeStudent(peers []*labrpc.ClientEnd, me int, persister, messages reflect.Value) student {
	makeRaft := reflect.ValueOf(raft.Make)
	arguments := []reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(me), persister, messages}
	for i := len(arguments); i < makeRaft.Type().NumIn(); i++ {
		arguments = append(arguments, reflect.Zero(makeRaft.Type().In(i)))
	}
	made := makeRaft.Call(arguments)[0]
	if made.Kind() == reflect.Interface {
		made = made.Elem()
	}
	// Code with CondInstallSnapshot may be from 2021, and code without SnapshotValid is older. TinyKV counts from zero.
	isStrict := hasField(messages.Type().Elem(), "SnapshotValid") && !made.MethodByName("CondInstallSnapshot").IsValid() && !countsFromZero
	return student{made, persister, isStrict}
}

func hasField(of reflect.Type, name string) bool {
	if of.Kind() == reflect.Ptr {
		of = of.Elem()
	}
	_, isThere := of.FieldByName(name)
	return isThere
}

func newPersister() reflect.Value {
	return reflect.New(reflect.TypeOf(raft.Make).In(2).Elem())
}

func newApplyCh(room int) reflect.Value {
	return reflect.MakeChan(reflect.ChanOf(reflect.BothDir, reflect.TypeOf(raft.Make).In(3).Elem()), room)
}

// modelOf makes a Raft beside the node's own, which reaches nobody and keeps nothing.
func modelOf(peers, me int, answer labrpc.Answer) reflect.Value {
	ends := make([]*labrpc.ClientEnd, peers)
	for i := range ends {
		ends[i] = labrpc.Pretend(answer)
	}
	persister, messages := newPersister(), newApplyCh(0)
	persister.MethodByName("Forget").Call(nil)
	go func() {
		for {
			messages.Recv()
		}
	}()
	return makeStudent(ends, me, persister, messages).raft
}

func (s student) state() (term int, leads bool) {
	results := s.raft.MethodByName("GetState").Call(nil)
	return int(results[0].Int()), results[1].Bool()
}

// start returns the term in which a leader took the command.
func (s student) start(command string) (term int, leads bool) {
	results := s.raft.MethodByName("Start").Call([]reflect.Value{reflect.ValueOf(command)})
	return int(results[1].Int()), results[2].Bool()
}

func (s student) canSnapshot() bool { return hasSnapshots && s.raft.MethodByName("Snapshot").IsValid() }

func (s student) snapshot(index int, data []byte) {
	s.raft.MethodByName("Snapshot").Call([]reflect.Value{reflect.ValueOf(index), reflect.ValueOf(data)})
}

// takesSnapshot asks, in the years 2021 and 2022, whether nothing newer was applied since.
func (s student) takesSnapshot(m message) bool {
	ask := s.raft.MethodByName("CondInstallSnapshot")
	return !ask.IsValid() || ask.Call([]reflect.Value{m.field("SnapshotTerm"), m.field("SnapshotIndex"), m.field("Snapshot")})[0].Bool()
}

func savedSnapshot(persister reflect.Value) []byte {
	return persister.MethodByName("ReadSnapshot").Call(nil)[0].Bytes()
}

// A message is what applyCh brings, whatever the year calls its type.
type message struct{ value reflect.Value }

// field returns a zero if no field has any of the names.
func (m message) field(names ...string) reflect.Value {
	for _, name := range names {
		if field := reflect.Indirect(m.value).FieldByName(name); field.IsValid() {
			return field
		}
	}
	return reflect.ValueOf(0)
}

func (m message) snapshot() []byte {
	if data := m.field("Snapshot", "SnapshotData"); data.Kind() == reflect.Slice {
		return data.Bytes()
	}
	return nil
}

// command returns the index 0 for a message that brings none.
func (m message) command() (index int, text string) {
	if valid := m.field("CommandValid"); valid.Kind() == reflect.Bool && !valid.Bool() {
		return 0, ""
	}
	text, _ = m.field("Command").Interface().(string)
	return int(m.field("CommandIndex", "Index").Int()), text
}
