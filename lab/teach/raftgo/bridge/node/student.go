package main

import (
	"reflect"

	"bridge/labrpc"
	"bridge/raft"
)

// A student wraps a student's Raft and its persister. It uses reflection, because the types and packages
// differ between years of the course.
type student struct {
	raft, persister reflect.Value
	// Whether the course's snapshot tests reject an entry that is applied twice, as they have since 2022.
	hasStrictTester bool
	// Whether ApplyMsg has a field for a snapshot.
	deliversSnapshots bool
}

// makeStudent calls Make(peers, me, persister, applyCh). Any further parameters get zero values.
func makeStudent(peers []*labrpc.ClientEnd, me int, persister, messages reflect.Value) student {
	makeRaft := reflect.ValueOf(raft.Make)
	signature := makeRaft.Type()
	arguments := []reflect.Value{peersAs(signature.In(0), peers), reflect.ValueOf(me).Convert(signature.In(1)), persister, messages}
	for i := len(arguments); i < signature.NumIn(); i++ {
		if i < signature.NumIn()-1 || !signature.IsVariadic() {
			arguments = append(arguments, reflect.Zero(signature.In(i)))
		}
	}
	made := makeRaft.Call(arguments)[0]
	if made.Kind() == reflect.Interface {
		made = made.Elem()
	}
	isStrict := !countsFromZero && !isTesterLenient() // TinyKV is never checked strictly
	empty := message{reflect.New(pointedAt(messages.Type().Elem()))}
	return student{made, persister, isStrict, empty.snapshotField().Type() == reflect.TypeOf([]byte{})}
}

// A plainEnd's Call has exactly the course's signature, as a student's interface for peers requires.
type plainEnd struct{ end *labrpc.ClientEnd }

func (p plainEnd) Call(name string, args, reply interface{}) bool {
	return p.end.Call(name, args, reply)
}

// peersAs converts the peers to the type that the student's Make takes.
func peersAs(wanted reflect.Type, peers []*labrpc.ClientEnd) reflect.Value {
	for _, form := range []func(*labrpc.ClientEnd) interface{}{
		func(end *labrpc.ClientEnd) interface{} { return end },
		func(end *labrpc.ClientEnd) interface{} { return *end },
		func(end *labrpc.ClientEnd) interface{} { return plainEnd{end} },
	} {
		if wanted.Kind() != reflect.Slice || !reflect.TypeOf(form(peers[0])).AssignableTo(wanted.Elem()) {
			continue
		}
		converted := reflect.MakeSlice(wanted, len(peers), len(peers))
		for i, peer := range peers {
			converted.Index(i).Set(reflect.ValueOf(form(peer)))
		}
		return converted
	}
	exitUnsupported("Make takes its peers as "+wanted.String()+", which the lab cannot supply",
		"Take []*labrpc.ClientEnd, or a slice of an interface whose only method is Call.")
	return reflect.Value{}
}

// isTesterLenient reports whether the API shows that the code may be for MIT's course of 2021 or earlier, whose
// tests check the order of applyCh less strictly. Code with CondInstallSnapshot could be from 2021, and code
// without SnapshotValid is older. It needs no instance, because some solutions deliver entries within Make.
func isTesterLenient() bool {
	makeRaft := reflect.TypeOf(raft.Make)
	_, hasCondInstall := makeRaft.Out(0).MethodByName("CondInstallSnapshot")
	return !countsFromZero && (hasCondInstall || !hasField(makeRaft.In(3).Elem(), "SnapshotValid"))
}

func pointedAt(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Ptr {
		return t.Elem()
	}
	return t
}

func hasField(of reflect.Type, name string) bool {
	_, ok := pointedAt(of).FieldByName(name)
	return ok
}

func newPersister() reflect.Value {
	return reflect.New(reflect.TypeOf(raft.Make).In(2).Elem())
}

func newApplyCh(capacity int) reflect.Value {
	return reflect.MakeChan(reflect.ChanOf(reflect.BothDir, reflect.TypeOf(raft.Make).In(3).Elem()), capacity)
}

// modelOf creates an extra instance of the student's Raft, without network or disk (see labrpc/model.go).
func modelOf(peers, me int, handler labrpc.FakeHandler) reflect.Value {
	ends := make([]*labrpc.ClientEnd, peers)
	for i := range ends {
		ends[i] = labrpc.NewFakeEnd(i, handler)
	}
	persister, messages := newPersister(), newApplyCh(0)
	persister.MethodByName("Forget").Call(nil)
	go drain(messages)
	return makeStudent(ends, me, persister, messages).raft
}

// drain discards a model's messages until the channel is closed, which many solutions do when they are killed.
func drain(messages reflect.Value) {
	for isOpen := true; isOpen; {
		_, isOpen = messages.Recv()
	}
}

func (s student) state() (term int, leads bool) {
	// This method is called most often, so reflection is kept for solutions that have changed its types.
	if usual, isUsual := s.raft.Interface().(interface{ GetState() (int, bool) }); isUsual {
		return usual.GetState()
	}
	results := labrpc.MethodOf(s.raft, "GetState").Call(nil)
	return intOf(results[0]), results[1].Bool()
}

// start calls Start, and returns the index, the term and whether this node accepted the command as leader.
func (s student) start(command string) (index, term int, leads bool) {
	results := labrpc.MethodOf(s.raft, "Start").Call([]reflect.Value{reflect.ValueOf(command)})
	return intOf(results[0]), intOf(results[1]), results[2].Bool()
}

// intOf accepts any type of integer.
func intOf(value reflect.Value) int { return int(value.Convert(reflect.TypeOf(0)).Int()) }

// canSnapshot reports whether the Raft has the snapshot API that the course has prescribed since 2021. Earlier
// solutions may have a method named Snapshot that works differently.
func (s student) canSnapshot() bool {
	method := labrpc.MethodOf(s.raft, "Snapshot")
	if !hasSnapshots || !method.IsValid() {
		return false
	}
	signature := method.Type()
	return signature.NumIn() == 2 && signature.In(0) == reflect.TypeOf(0) && signature.In(1) == reflect.TypeOf([]byte{}) && s.deliversSnapshots
}

func (s student) snapshot(index int, data []byte) {
	labrpc.MethodOf(s.raft, "Snapshot").Call([]reflect.Value{reflect.ValueOf(index), reflect.ValueOf(data)})
}

// takesSnapshot reports whether a snapshot from applyCh should be installed. The course's API of 2021 and
// 2022 leaves that decision to the student's CondInstallSnapshot. In other years it is always installed.
func (s student) takesSnapshot(m message) bool {
	condInstall := labrpc.MethodOf(s.raft, "CondInstallSnapshot")
	return !callsCondInstall || !condInstall.IsValid() || condInstall.Call([]reflect.Value{m.field("SnapshotTerm"), m.field("SnapshotIndex"), m.field("Snapshot")})[0].Bool()
}

func savedSnapshot(persister reflect.Value) []byte {
	return labrpc.MethodOf(persister, "ReadSnapshot").Call(nil)[0].Bytes()
}

// A message wraps a value received from applyCh. The value's type differs between years of the course.
type message struct{ value reflect.Value }

// field returns the first of the named fields that exists, or the integer 0.
func (m message) field(names ...string) reflect.Value {
	for _, name := range names {
		if field := reflect.Indirect(m.value).FieldByName(name); field.IsValid() {
			return field
		}
	}
	return reflect.ValueOf(0)
}

func (m message) snapshotField() reflect.Value { return m.field("Snapshot", "SnapshotData") }

func (m message) snapshot() []byte {
	if data := m.snapshotField(); data.Kind() == reflect.Slice {
		return data.Bytes()
	}
	return nil
}

func (m message) has(names ...string) bool {
	for _, name := range names {
		if hasField(m.value.Type(), name) {
			return true
		}
	}
	return false
}

var commandIndexNames = []string{"CommandIndex", "Index", "CommandIdx", "CommandId", "CommandID"}

// command returns the message's index and command. The index is 0 if the message has no command.
func (m message) command() (index int, text string) {
	if m.isFalse("CommandValid") {
		return 0, ""
	}
	if !m.has("Command") || !m.has(commandIndexNames...) {
		exitUnsupported("ApplyMsg lacks the field Command or CommandIndex", "Keep the course's names for the fields of ApplyMsg.")
	}
	text, _ = m.field("Command").Interface().(string)
	return intOf(m.field(commandIndexNames...)), text
}
