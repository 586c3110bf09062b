package labrpc

import (
	"fmt"
	"reflect"
	"regexp"
	"sort"
	"strings"
)

// A fieldSpec describes how to recognise one field of Figure 2 in a student's struct. It has the field's JSON
// name, a pattern for the student's field name in lower case, and a type check.
type fieldSpec struct {
	jsonName, names string
	hasType         func(reflect.Type) bool
	isOptional      bool
}

// figure2 lists the fields of each Raft message. The order matters, because each field of a student's struct
// is assigned to the first match. The loose pattern for "term" must come after specific ones such as
// "prevLogTerm".
var figure2 = map[string][]fieldSpec{
	"RequestVote": {
		{"lastLogTerm", `(last|log).*t(er|re)m`, isNumber, false},
		{"lastLogIndex", `last.*(ind|idx)`, isNumber, false},
		{"term", `t(er|re)m`, isNumber, false},
		{"from", sender + `|cand`, isNumber, true},
	},
	"RequestVote response": {
		{"term", `t(er|re)m`, isNumber, false},
		{"voteGranted", `vote|grant|` + yes, isBool, false},
	},
	"AppendEntries": {
		{"entries", ``, isEntries, false},
		{"leaderCommit", `commit`, isNumber, false},
		{"prevLogTerm", `(pre|last).*t(er|re)m`, isNumber, false},
		{"prevLogIndex", `(pre|last).*(ind|idx)`, isNumber, false},
		{"term", `t(er|re)m`, isNumber, false},
		{"from", sender + `|lead`, isNumber, true},
	},
	"AppendEntries response": {
		{"term", `^(?:cur|current|my|now|new|reply|follower|peer|server)?t(er|re)m$`, isNumber, false},
		{"success", yes, isBool, false},
	},
	"InstallSnapshot": {
		{"data", ``, isBytes, false},
		{"lastIncludedTerm", `(last|incl|snap).*t(er|re)m`, isNumber, false},
		{"lastIncludedIndex", `(last|incl|snap).*(ind|idx)`, isNumber, false},
		{"term", `t(er|re)m`, isNumber, false},
		{"from", sender + `|lead`, isNumber, true},
		{"offset", `offset`, isNumber, true},
		{"done", `done`, isBool, true},
	},
	"InstallSnapshot response": {
		{"term", `^(?:cur|current|my|now|new|reply|follower|peer|server)?t(er|re)m$`, isNumber, false},
	},
	"entry": {
		{"term", `t(er|re)m`, isNumber, false},
		{"command", ``, isAnything, false},
		{"index", `ind|idx`, isNumber, true},
		// Some students use the course's ApplyMsg struct as their log entry, so an entry may have this field.
		{"commandValid", `^(command)?valid$`, isBool, true},
	},
}

const (
	sender = `^(server|peer|node|from|sender|my|src)?(id|index)?$|^me$`
	yes    = `^(is)?(succ|ok$|accept|agree)`
)

func isNumber(t reflect.Type) bool   { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }
func isBool(t reflect.Type) bool     { return t.Kind() == reflect.Bool }
func isAnything(t reflect.Type) bool { return t.Kind() == reflect.Interface && t.NumMethod() == 0 }
func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}
func isEntries(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && pointedAt(t.Elem()).Kind() == reflect.Struct
}

func pointedAt(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Ptr {
		return t.Elem()
	}
	return t
}

// A shape maps each Figure 2 field to the index of the matching field in a student's struct.
type shape map[string]int

// readShape maps the fields of a student's struct to those of a Figure 2 message. It also returns a problem
// description for each field that could not be mapped. An ambiguous field is never guessed, because a wrong
// guess could make a correct node fail a test.
func readShape(structure reflect.Type, call string) (shape, []string) {
	found, problems := shape{}, []string{}
	if structure.Kind() != reflect.Struct {
		return found, []string{fmt.Sprintf("%s is not a struct", structure)}
	}
	isTaken := map[int]bool{}
	for _, part := range figure2[call] {
		fields := candidates(structure, part, isTaken)
		if len(fields) == 1 {
			found[part.jsonName], isTaken[fields[0]] = fields[0], true
		} else if len(fields) > 1 {
			names := []string{}
			for _, field := range fields {
				isTaken[field] = true
				names = append(names, fieldName(structure, field))
			}
			problems = append(problems, fmt.Sprintf("%s is ambiguous: it could be any of %s", part.jsonName, strings.Join(names, ", ")))
		} else if !part.isOptional {
			problems = append(problems, fmt.Sprintf("%s has no field for %s", structure.Name(), part.jsonName))
		}
	}
	if strings.HasSuffix(call, "response") {
		return found, problems // extra response fields are allowed; model.go fills them in
	}
	for i := 0; i < structure.NumField(); i++ {
		name := fieldName(structure, i)
		if hints[name] == "ignored" {
			usedHints[name] = true
		} else if !isTaken[i] && structure.Field(i).PkgPath == "" {
			problems = append(problems, name+" matches no field of Figure 2")
		}
	}
	return found, problems
}

// usedHints records which entries of the user's --hint file matched a message field.
var usedHints = map[string]bool{}

// candidates returns the indexes of the struct fields that could be the given Figure 2 field. If the user's
// --hint file or an exact name selects a field, only that one is returned. Otherwise all fields whose names
// match the pattern are returned.
func candidates(structure reflect.Type, part fieldSpec, isTaken map[int]bool) (fields []int) {
	names := regexp.MustCompile(part.names)
	for i := 0; i < structure.NumField(); i++ {
		field, name := structure.Field(i), strings.ToLower(strings.Replace(structure.Field(i).Name, "_", "", -1))
		hint := hints[fieldName(structure, i)]
		if hint == part.jsonName && part.hasType(field.Type) {
			usedHints[fieldName(structure, i)] = true
			return []int{i}
		}
		if isTaken[i] || hint != "" || field.PkgPath != "" || !part.hasType(field.Type) {
			continue
		}
		if name == strings.ToLower(part.jsonName) {
			return []int{i}
		}
		if names.MatchString(name) {
			fields = append(fields, i)
		}
	}
	return fields
}

func fieldName(structure reflect.Type, field int) string {
	return structure.Name() + "." + structure.Field(field).Name
}

// A method describes an RPC handler of the student's Raft: its struct types, and how their fields map to
// Figure 2.
type method struct {
	name, call               string // call is the RPC's name in Figure 2, or empty for other RPCs
	args, reply, entry       reflect.Type
	inArgs, inReply, inEntry shape
	isByValue                bool // the handler takes its arguments by value
}

// readMethods finds the RPC handlers of the student's Raft, and lists the problems that prevent mapping them
// to Figure 2.
func readMethods(raft reflect.Type) (map[string]*method, []string) {
	methods, problems := map[string]*method{}, []string{}
	hasMethod := map[string]bool{}
	for i := 0; i < raft.NumMethod(); i++ {
		handler := raft.Method(i).Type
		if handler.NumIn() != 3 || handler.NumOut() != 0 || handler.In(2).Kind() != reflect.Ptr || pointedAt(handler.In(1)).Kind() != reflect.Struct {
			continue
		}
		m := &method{name: raft.Method(i).Name, call: callOf(raft.Method(i).Name), args: pointedAt(handler.In(1)), reply: handler.In(2).Elem()}
		m.isByValue = m.args == handler.In(1)
		methods[m.name] = m
		if m.call == "" {
			problems = append(problems, fmt.Sprintf("the method %s matches no RPC of Figure 2", m.name))
			continue
		}
		if hasMethod[m.call] {
			problems = append(problems, fmt.Sprintf("several methods match %s", m.call))
		}
		hasMethod[m.call] = true
		var ofArgs, ofReply, ofEntry []string
		m.inArgs, ofArgs = readShape(m.args, m.call)
		m.inReply, ofReply = readShape(m.reply, m.call+" response")
		if at, hasEntries := m.inArgs["entries"]; hasEntries {
			m.entry = pointedAt(m.args.Field(at).Type.Elem())
			m.inEntry, ofEntry = readShape(m.entry, "entry")
		}
		problems = append(append(append(problems, ofArgs...), ofReply...), ofEntry...)
	}
	for _, call := range []string{"RequestVote", "AppendEntries"} {
		if !hasMethod[call] {
			problems = append(problems, "there is no method "+call)
		}
	}
	for name, part := range hints {
		if !usedHints[name] {
			problems = append(problems, fmt.Sprintf("--hint maps %s to %s, but that field does not exist or has an unsuitable type", name, part))
		}
	}
	sort.Strings(problems)
	return methods, problems
}

func callOf(method string) string {
	name := strings.ToLower(method)
	switch {
	case strings.Contains(name, "pre") || strings.Contains(name, "timeout"):
		return ""
	case strings.Contains(name, "snap"):
		return "InstallSnapshot"
	case strings.Contains(name, "vote"):
		return "RequestVote"
	case strings.Contains(name, "append"):
		return "AppendEntries"
	}
	return ""
}
