package labrpc

import (
	"encoding/json"
	"reflect"
	"strings"
)

// A line is one JSON message in the format of docs/reference/rpc.md. If Figure 2 does not define the RPC, its whole
// content is in the field "gob", which only other student nodes can decode.
type line map[string]interface{}

// isIndex reports whether a message field holds a log index.
func isIndex(jsonName string) bool {
	return strings.HasSuffix(jsonName, "Index") || jsonName == "leaderCommit"
}

// kindOf returns the kind of a request with count entries, as handlerFor takes it.
func kindOf(call string, count int) string {
	if call == "AppendEntries" && count == 0 {
		return "heartbeat"
	}
	return call
}

// entriesIn returns the entries of a request. Only an append has any.
func (m *method) entriesIn(args reflect.Value) reflect.Value {
	if !m.inArgs.has("entries") {
		return reflect.ValueOf([]struct{}{})
	}
	entries := m.inArgs.fields["entries"].of(args)
	if p := traits.Placeholder; p != nil && entries.Len() == 1 && m.inEntry.get(entries.Index(0), "term") == p.Term {
		return entries.Slice(0, 0)
	}
	if entries.Len() > 0 && m.isEntryAt(entries.Index(0), m.positionIn(args, "prevLog")) {
		return entries.Slice(1, entries.Len())
	}
	return entries
}

// isEntryAt reports whether an entry's own index and term put it at this position. If the entries have indexes, a
// leader may send the one at prevLogIndex again. An index of 0 may be unset.
func (m *method) isEntryAt(entry reflect.Value, at position) bool {
	for _, f := range m.inEntry.others {
		if traits.Extras[m.name+" "+f.name].Meaning == "index" {
			return at.Index > 0 && at == position{number(f.of(entry)), m.inEntry.get(entry, "term")}
		}
	}
	return false
}

// clearEntries gives the list of an append the value that it has in the student's own heartbeats. That is
// usually nil, as gob delivers it, and some solutions detect heartbeats that way.
func clearEntries(entries reflect.Value) {
	entries.Set(reflect.Zero(entries.Type()))
	if traits.Placeholder != nil {
		unpack(traits.Placeholder.Entries, entries.Addr().Interface())
	}
}

// lastIndexIn returns the index of the last entry of an append, in the student's numbering.
func (m *method) lastIndexIn(args reflect.Value) int64 {
	return m.inArgs.get(args, "prevLogIndex") + int64(m.entriesIn(args).Len())
}

// request converts a student's RPC arguments to the lab's format. If that is impossible, the field "unmapped"
// gives the reason.
func (m *method) request(args reflect.Value) line {
	problems := append(m.whyNotRead(), m.unseenFlags(args)...)
	if m.inArgs.get(args, "offset") != 0 {
		problems = append(problems, problem{Text: m.name + " sends a snapshot in chunks"})
	}
	if m.isPreVote(args) && traits.PreVote == nil {
		problems = append(problems, unknownPreVotes)
	}
	if len(problems) > 0 {
		return line{"type": "Raft." + m.name, "unmapped": describe(problems)}
	}
	request := line{"type": m.call}
	m.inArgs.write(args, request)
	m.writeOrigin(args, request)
	if m.isPreVote(args) {
		request["preVote"], request["term"] = true, atLeastZero(m.inArgs.get(args, "term")-traits.PreVote.Request)
	}
	if m.call == "InstallSnapshot" {
		request["offset"], request["done"] = 0, true // a student's raft.go sends a snapshot in one message
	}
	if m.call == "AppendEntries" {
		entries, own := []line{}, m.entriesIn(args)
		// Some students keep a dummy entry before the first real one, and send it like any other. Skip it.
		first := traits.Append.Index - m.inArgs.get(args, "prevLogIndex")
		for i := int(atLeastZero(first)); i < own.Len(); i++ {
			entry := line{}
			m.inEntry.write(own.Index(i), entry)
			entries = append(entries, entry)
		}
		request["entries"], request["describeLog"] = entries, true // see response.Log
	}
	return request
}

// writeOrigin sets the index and the term of a request to 0 if they stand for the position before the first
// log entry. Students give that position other terms too, such as 1.
func (m *method) writeOrigin(args reflect.Value, request line) {
	switch m.call {
	case "RequestVote":
		if m.positionIn(args, "lastLog") == traits.Vote {
			request["lastLogTerm"] = int64(0)
		}
	case "AppendEntries":
		// Some leaders leave the position unset in their heartbeats, even if their first entry has index 0.
		previous := m.positionIn(args, "prevLog")
		if previous.Index <= traits.Append.Index || previous == (position{}) && m.entriesIn(args).Len() == 0 {
			request["prevLogIndex"], request["prevLogTerm"] = int64(0), int64(0)
		}
	}
}

// positionIn returns a pair of fields, such as prevLogIndex and prevLogTerm, in the student's numbering.
func (m *method) positionIn(args reflect.Value, prefix string) position {
	return position{m.inArgs.get(args, prefix+"Index"), m.inArgs.get(args, prefix+"Term")}
}

// write copies the Figure 2 fields of a student's request or entry into a message.
func (s shape) write(from reflect.Value, to line) {
	for jsonName, f := range s.fields {
		switch field := f.of(from); {
		case jsonName == "command":
			to[jsonName] = field.Interface()
			if text, isText := field.Interface().(string); isText && strings.HasPrefix(text, "{") && json.Valid([]byte(text)) {
				to[jsonName] = json.RawMessage(text)
			}
		case jsonName == "data":
			to[jsonName] = textOf(field.Bytes())
		case isIndex(jsonName):
			to[jsonName] = atLeastZero(number(field) - originOf(jsonName).Index)
		case isNumber(f.kind):
			to[jsonName] = atLeastZero(number(field))
		}
	}
}

// read builds the student's RPC arguments from a request in the lab's format.
func (m *method) read(request map[string]json.RawMessage, from, to int) reflect.Value {
	args := reflect.New(m.args).Elem()
	for jsonName, f := range m.inArgs.fields {
		switch field := f.in(args); jsonName {
		case "data":
			field.SetBytes(bytesOf(textIn(request[jsonName])))
		case "entries":
			m.readEntries(request, field)
		case "command":
			setCommand(field, request[jsonName])
		case "offset", "preVote":
		case "done":
			field.SetBool(true)
		default:
			value := numberIn(request[jsonName])
			if isIndex(jsonName) {
				value += originOf(jsonName).Index
			} else if index := strings.Replace(jsonName, "Term", "Index", 1); jsonName != "term" && numberIn(request[index]) == 0 {
				value = originOf(jsonName).Term
			}
			setNumber(field, value)
		}
	}
	m.fillExtras(part{m.inArgs, m.call}, args, situation{from, to, m.entriesIn(args).Len(), m.inArgs.get(args, "lastIncludedIndex")})
	return args
}

func (m *method) readEntries(request map[string]json.RawMessage, to reflect.Value) {
	entries := itemsIn(request["entries"])
	if len(entries) == 0 {
		clearEntries(to)
		return
	}
	to.Set(reflect.MakeSlice(to.Type(), len(entries), len(entries)))
	for i, text := range entries {
		entry, own, fields := fieldsOfLine(text), to.Index(i), m.inEntry.fields
		setNumber(fields["term"].in(own), numberIn(entry["term"]))
		setCommand(fields["command"].in(own), entry["command"])
		if m.inEntry.has("commandValid") {
			fields["commandValid"].in(own).SetBool(true)
		}
		index := numberIn(request["prevLogIndex"]) + int64(i) + 1 + traits.Append.Index
		m.fillExtras(part{m.inEntry, "entry"}, own, situation{count: int(oneIf(commandOf(entry["command"]) != nil)), index: index})
	}
}

func setCommand(field reflect.Value, raw json.RawMessage) {
	if command := commandOf(raw); command != nil {
		field.Set(reflect.ValueOf(command))
	}
}

// commandOf converts a command back to the string that was passed to Start. A no-op is nil.
func commandOf(raw json.RawMessage) interface{} {
	if len(raw) == 0 || string(raw) == "null" {
		return nil
	}
	if raw[0] == '"' {
		return textIn(raw)
	}
	return string(raw)
}

// atLeastZero turns a negative number into 0. Some students use -1 as the index or term of an empty log.
func atLeastZero(number int64) int64 {
	if number < 0 {
		return 0
	}
	return number
}

// textOf encodes each byte as one character, as docs/reference/rpc.md specifies.
func textOf(bytes []byte) string {
	text := make([]rune, len(bytes))
	for i, b := range bytes {
		text[i] = rune(b)
	}
	return string(text)
}

func bytesOf(text string) []byte {
	bytes := make([]byte, 0, len(text))
	for _, character := range text {
		bytes = append(bytes, byte(character))
	}
	return bytes
}
