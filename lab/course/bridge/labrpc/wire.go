package labrpc

import (
	"encoding/json"
	"reflect"
	"strings"
)

// A line is one JSON message in the format of docs/rpc.md. If Figure 2 does not define the RPC, its whole
// content is in the field "gob", which only other student nodes can decode.
type line map[string]interface{}

// isIndex reports whether a message field holds a log index.
func isIndex(jsonName string) bool {
	return strings.HasSuffix(jsonName, "Index") || jsonName == "index" || jsonName == "leaderCommit"
}

// request converts a student's RPC arguments to the lab's format.
func (m *method) request(args reflect.Value) line {
	if m.call == "" {
		return line{"type": "Raft." + m.name}
	}
	request := line{"type": m.call, "term": 0}
	switch m.call { // defaults for fields that an unfinished Raft does not send yet
	case "RequestVote":
		request["lastLogIndex"], request["lastLogTerm"] = 0, 0
	case "AppendEntries":
		request["prevLogIndex"], request["prevLogTerm"], request["entries"], request["leaderCommit"] = 0, 0, []line{}, 0
	case "InstallSnapshot":
		request["lastIncludedIndex"], request["lastIncludedTerm"], request["data"] = 0, 0, ""
	}
	m.inArgs.write(args, request)
	if m.call == "InstallSnapshot" {
		request["offset"], request["done"] = 0, true // a student's raft.go sends a snapshot in one message
	}
	if at, hasEntries := m.inArgs["entries"]; hasEntries {
		entries := []line{}
		// Some students keep a dummy entry before the first real one, and send it like any other. Skip it.
		first := origin.Append.Index - number(args.Field(m.inArgs["prevLogIndex"]))
		for i := int(atLeastZero(first)); i < args.Field(at).Len(); i++ {
			entry := line{"term": 0, "command": nil}
			m.inEntry.write(reflect.Indirect(args.Field(at).Index(i)), entry)
			entries = append(entries, entry)
		}
		request["entries"] = entries
	}
	return request
}

// write copies the Figure 2 fields of a student's struct into a message.
func (s shape) write(from reflect.Value, to line) {
	for jsonName, at := range s {
		switch field := from.Field(at); jsonName {
		case "from", "index", "commandValid", "entries":
		case "command":
			to[jsonName] = field.Interface()
			if text, isText := field.Interface().(string); isText && strings.HasPrefix(text, "{") && json.Valid([]byte(text)) {
				to[jsonName] = json.RawMessage(text)
			}
		case "data":
			to[jsonName] = textOf(field.Bytes())
		default:
			switch {
			case field.Kind() == reflect.Bool:
				to[jsonName] = field.Bool()
			case isIndex(jsonName):
				to[jsonName] = atLeastZero(number(field) - originOf(jsonName).Index)
			default:
				to[jsonName] = atLeastZero(number(field))
			}
		}
	}
}

// read fills in the student's RPC arguments from a request in the lab's format.
func (m *method) read(request map[string]json.RawMessage, peers []string, args reflect.Value) {
	for jsonName, at := range m.inArgs {
		switch field := args.Field(at); jsonName {
		case "from":
			for i, name := range peers {
				if name == textIn(request[jsonName]) {
					setNumber(field, int64(i))
				}
			}
		case "data":
			field.SetBytes(bytesOf(textIn(request[jsonName])))
		case "entries":
			m.readEntries(request, field)
		case "offset":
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
}

func (m *method) readEntries(request map[string]json.RawMessage, to reflect.Value) {
	var entries []struct {
		Term    int64
		Command json.RawMessage
	}
	json.Unmarshal(request["entries"], &entries)
	if len(entries) == 0 {
		return // leave the slice nil, as gob does: some solutions detect heartbeats that way
	}
	to.Set(reflect.MakeSlice(to.Type(), len(entries), len(entries)))
	for i, entry := range entries {
		m.setEntry(to.Index(i), numberIn(request["prevLogIndex"])+int64(i)+1, entry.Term, commandOf(entry.Command))
	}
}

func (m *method) setEntry(to reflect.Value, index, term int64, command interface{}) {
	if to.Kind() == reflect.Ptr {
		to.Set(reflect.New(m.entry))
		to = to.Elem()
	}
	for jsonName, at := range m.inEntry {
		switch field := to.Field(at); jsonName {
		case "term":
			setNumber(field, term)
		case "index":
			setNumber(field, index+origin.Append.Index)
		case "commandValid":
			field.SetBool(true)
		case "command":
			if command != nil {
				field.Set(reflect.ValueOf(command))
			}
		}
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

func number(value reflect.Value) int64 {
	if value.Kind() >= reflect.Uint {
		return int64(value.Uint())
	}
	return value.Int()
}

func setNumber(value reflect.Value, number int64) {
	if value.Kind() >= reflect.Uint {
		value.SetUint(uint64(number))
	} else {
		value.SetInt(number)
	}
}

// atLeastZero turns a negative number into 0. Some students use -1 as the index or term of an empty log.
func atLeastZero(number int64) int64 {
	if number < 0 {
		return 0
	}
	return number
}

func numberIn(raw json.RawMessage) (number int64) {
	json.Unmarshal(raw, &number)
	return number
}

func textIn(raw json.RawMessage) (text string) {
	json.Unmarshal(raw, &text)
	return text
}

// textOf encodes each byte as one character, as docs/rpc.md specifies.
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
