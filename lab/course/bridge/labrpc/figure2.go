package labrpc

import (
	"fmt"
	"reflect"
	"regexp"
	"sort"
	"strings"
)

// A part is a field of Figure 2: its name on the wire, the names that students give it (in small letters), and what it holds.
type part struct {
	wire, names string
	holds       func(reflect.Type) bool
	isOptional  bool
}

// The parts of each call. An earlier part takes its field first, so that "term" may then be any name with a term in it.
var figure2 = map[string][]part{
	"RequestVote": {
		{"lastLogTerm", `(last|log).*t(er|re)m`, isNumber, false},
		{"lastLogIndex", `last.*(ind|idx)`, isNumber, false},
		{"term", `t(er|re)m`, isNumber, false},
		{"from", sender + `|cand`, isNumber, true},
	},
	"RequestVote answer": {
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
	"AppendEntries answer": {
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
	"InstallSnapshot answer": {
		{"term", `^(?:cur|current|my|now|new|reply|follower|peer|server)?t(er|re)m$`, isNumber, false},
	},
	"entry": {
		{"term", `t(er|re)m`, isNumber, false},
		{"command", ``, isAnything, false},
		{"index", `ind|idx`, isNumber, true},
		// Some keep the messages to the service in their log.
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

// A shape is a struct of the student's, read as a call of Figure 2: the number of the field for each part.
type shape map[string]int

// readShape never guesses, since a field that is misread would accuse a right node. It returns what it could not read, in words.
func readShape(structure reflect.Type, call string) (shape, []string) {
	found, problems := shape{}, []string{}
	if structure.Kind() != reflect.Struct {
		return found, []string{fmt.Sprintf("%s is no struct", structure)}
	}
	isTaken := map[int]bool{}
	for _, part := range figure2[call] {
		fields := candidates(structure, part, isTaken)
		if len(fields) == 1 {
			found[part.wire], isTaken[fields[0]] = fields[0], true
		} else if len(fields) > 1 {
			names := []string{}
			for _, field := range fields {
				isTaken[field] = true
				names = append(names, fieldName(structure, field))
			}
			problems = append(problems, fmt.Sprintf("%s may be any of %s", part.wire, strings.Join(names, ", ")))
		} else if !part.isOptional {
			problems = append(problems, fmt.Sprintf("%s has no field for %s", structure.Name(), part.wire))
		}
	}
	if strings.HasSuffix(call, "answer") {
		return found, problems // the lab reads no other field of an answer; model.go fills them in
	}
	for i := 0; i < structure.NumField(); i++ {
		name := fieldName(structure, i)
		if hints[name] == "ignored" {
			isOfUse[name] = true
		} else if !isTaken[i] && structure.Field(i).PkgPath == "" {
			problems = append(problems, "Figure 2 has nothing like "+name)
		}
	}
	return found, problems
}

// isOfUse marks each of the user's hints that named a field of the messages.
var isOfUse = map[string]bool{}

// candidates returns one field if it is certain, and otherwise all that come into question.
func candidates(structure reflect.Type, part part, isTaken map[int]bool) (fields []int) {
	names := regexp.MustCompile(part.names)
	for i := 0; i < structure.NumField(); i++ {
		field, name := structure.Field(i), strings.ToLower(strings.Replace(structure.Field(i).Name, "_", "", -1))
		hint := hints[fieldName(structure, i)]
		if hint == part.wire && part.holds(field.Type) {
			isOfUse[fieldName(structure, i)] = true
			return []int{i}
		}
		if isTaken[i] || hint != "" || field.PkgPath != "" || !part.holds(field.Type) {
			continue
		}
		if name == strings.ToLower(part.wire) {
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

// A method is one that peers call, with the structs that it takes, and their shapes.
type method struct {
	name, call               string // the call is empty if Figure 2 has none like it
	args, reply, entry       reflect.Type
	inArgs, inReply, inEntry shape
	isByValue                bool // takes the arguments themselves, and no pointer to them
}

// readMethods finds the calls of the student's Raft, and says what keeps the lab from speaking them.
func readMethods(raft reflect.Type) (map[string]*method, []string) {
	methods, problems := map[string]*method{}, []string{}
	isThere := map[string]bool{}
	for i := 0; i < raft.NumMethod(); i++ {
		handler := raft.Method(i).Type
		if handler.NumIn() != 3 || handler.NumOut() != 0 || handler.In(2).Kind() != reflect.Ptr || pointedAt(handler.In(1)).Kind() != reflect.Struct {
			continue
		}
		m := &method{name: raft.Method(i).Name, call: callOf(raft.Method(i).Name), args: pointedAt(handler.In(1)), reply: handler.In(2).Elem()}
		m.isByValue = m.args == handler.In(1)
		methods[m.name] = m
		if m.call == "" {
			problems = append(problems, fmt.Sprintf("Figure 2 has no call like %s", m.name))
			continue
		}
		if isThere[m.call] {
			problems = append(problems, fmt.Sprintf("there are several methods like %s", m.call))
		}
		isThere[m.call] = true
		var ofArgs, ofReply, ofEntry []string
		m.inArgs, ofArgs = readShape(m.args, m.call)
		m.inReply, ofReply = readShape(m.reply, m.call+" answer")
		if at, hasEntries := m.inArgs["entries"]; hasEntries {
			m.entry = pointedAt(m.args.Field(at).Type.Elem())
			m.inEntry, ofEntry = readShape(m.entry, "entry")
		}
		problems = append(append(append(problems, ofArgs...), ofReply...), ofEntry...)
	}
	for _, call := range []string{"RequestVote", "AppendEntries"} {
		if !isThere[call] {
			problems = append(problems, "there is no method "+call)
		}
	}
	for name, part := range hints {
		if !isOfUse[name] {
			problems = append(problems, fmt.Sprintf("--hint says that %s is %s, and there is no such field, or it holds something else", name, part))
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
