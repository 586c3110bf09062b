package labrpc

import (
	"encoding/json"
	"reflect"
	"strings"
)

// An extra says how the lab fills in a field of a request or entry that has no counterpart in docs/reference/rpc.md.
type extra struct {
	// Meaning is the name of an entry in meanings, "flag", "ignored", or empty if it is unknown.
	Meaning string
	// The values of a flag, as JSON. The lab sends the first in a request with entries or an entry with a
	// command, and the second otherwise. The third is one that the node sends only in some of its heartbeats.
	Values [3]string
}

// A situation holds the facts from which the extra fields of a request or entry are computed.
type situation struct {
	from, to int
	count    int   // the number of entries in a request, or of commands in an entry
	index    int64 // the index of an entry, or the last index of a snapshot, in the student's numbering
}

// meanings lists what an extra field can stand for.
var meanings = []struct {
	name, calls string
	names       string // a pattern for fields that have this meaning unless the node's own messages show otherwise
	hasType     func(reflect.Type) bool
	valueIn     func(situation) int64
}{
	{"from", anyRequest, sender, isNumber, func(s situation) int64 { return int64(s.from) }},
	{"to", anyRequest, `^(to|target|dst|follower|receiver)(id)?$`, isNumber, func(s situation) int64 { return int64(s.to) }},
	{"entryCount", "AppendEntries", onlyByHint, isNumber, func(s situation) int64 { return int64(s.count) }},
	{"hasEntries", "AppendEntries", onlyByHint, isBool, func(s situation) int64 { return oneIf(s.count > 0) }},
	{"isHeartbeat", "AppendEntries", onlyByHint, isBool, func(s situation) int64 { return oneIf(s.count == 0) }},
	// A leader has committed at least the entries in its snapshot. A candidate need not know of any commit.
	{"leaderCommit", "InstallSnapshot RequestVote", `^(leader)?commit(t?ed)?(index|idx)?$`, isNumber, func(s situation) int64 { return s.index }},
	{"index", "entry", entryIndex, isNumber, func(s situation) int64 { return s.index }},
}

const (
	anyRequest = "RequestVote AppendEntries InstallSnapshot"
	sender     = `^(leader|candidate|server|peer|node|from|sender|src|my)(id|idx|index|no|num)?$|^(id|me)$`
	eitherPeer = `^(server|peer|node|id$)` // names that fit the receiver as well as the sender
	entryIndex = `^(log|entry|command|cmd)?(index|idx)$`
)

func oneIf(isTrue bool) int64 {
	if isTrue {
		return 1
	}
	return 0
}

// meaningsFor lists the meanings that a hint can give to an extra field of a message.
func meaningsFor(f field, call string) (names []string) {
	for _, meaning := range meanings {
		if contains(strings.Fields(meaning.calls), call) && meaning.hasType(f.kind) {
			names = append(names, meaning.name)
		}
	}
	return append(names, "ignored")
}

// extra returns the meaning of a field. A hint comes first, then the evidence of the node's own messages, and
// then the field's name. A field that the student's code only prints needs no value.
func (m *method) extra(f field, call string) extra {
	e := m.knownExtra(f, call)
	// Fields in nested structs and entries are excluded, because they may be read outside the student's package.
	if name := f.name[strings.LastIndex(f.name, ".")+1:]; e.Meaning == "" && call != "entry" && f.depth == 0 && onlyPrinted[name] {
		e.Meaning = "ignored"
	}
	return e
}

func (m *method) knownExtra(f field, call string) extra {
	possible := meaningsFor(f, call)
	if _, hint := f.hint(); contains(possible, hint) {
		return extra{Meaning: hint}
	}
	if learned, isLearned := traits.Extras[m.name+" "+f.name]; isLearned {
		return learned
	}
	// Learn takes no samples of snapshots, but a snapshot's sender and receiver are named like those of an append.
	if meaning := traits.PeerFields[f.words]; call == "InstallSnapshot" && contains(possible, meaning) {
		return extra{Meaning: meaning}
	}
	if call == "InstallSnapshot" && f.matches(eitherPeer) {
		return extra{}
	}
	for _, meaning := range meanings {
		if contains(possible, meaning.name) && f.matches(meaning.names) {
			return extra{Meaning: meaning.name}
		}
	}
	return extra{}
}

// fillExtras sets the extra fields of a request or entry.
func (m *method) fillExtras(p part, message reflect.Value, in situation) {
	for _, f := range p.others {
		m.extra(f, p.call).fill(f, message, in)
	}
}

func (e extra) fill(f field, message reflect.Value, in situation) {
	if value := e.valueIn(f, in); !value.IsZero() {
		f.in(message).Set(value)
	}
}

func (e extra) valueIn(f field, in situation) reflect.Value {
	value := reflect.New(f.kind).Elem()
	if e.Meaning == "flag" {
		json.Unmarshal([]byte(e.Values[oneIf(in.count == 0)]), value.Addr().Interface())
	}
	for _, meaning := range meanings {
		if meaning.name == e.Meaning && isBool(f.kind) {
			value.SetBool(meaning.valueIn(in) == 1)
		} else if meaning.name == e.Meaning {
			setNumber(value, meaning.valueIn(in))
		}
	}
	return value
}

// unseenFlags reports the flags of a request that have a value which Learn never saw. Such a request may mean
// something that Figure 2 cannot express, such as a snapshot inside an append.
func (m *method) unseenFlags(args reflect.Value) (problems []problem) {
	for _, f := range m.inArgs.others {
		if e := traits.Extras[m.name+" "+f.name]; e.Meaning == "flag" && !contains(e.Values[:], jsonOf(f.of(args))) {
			problems = append(problems, problem{Text: f.name + " has a value whose meaning the lab does not know"})
		}
	}
	return problems
}

// jsonOf encodes a value. An empty list counts as nil, because gob does not tell them apart.
func jsonOf(value reflect.Value) string {
	if value.Kind() == reflect.Slice && value.Len() == 0 {
		return "null"
	}
	text, _ := json.Marshal(value.Interface())
	return string(text)
}

// A sample is a request or entry that the student's Raft has sent.
type sample struct {
	message reflect.Value
	situation
}

// explain returns the meaning that gives a field's value in every sample, if there is one.
func explain(f field, call string, samples []sample) extra {
	if call == "entry" && isNumber(f.kind) && f.matches(entryIndex) {
		return explainIndex(f, samples)
	}
	var tried []extra
	for _, name := range meaningsFor(f, call) {
		// In the first election, every number that describes the log equals the commit index.
		if name != "ignored" && !f.isFlag() && (name != "leaderCommit" || f.matches(`comm?it`)) {
			tried = append(tried, extra{Meaning: name})
		}
	}
	for _, e := range tried {
		fits := true
		for _, s := range samples {
			fits = fits && jsonOf(e.valueIn(f, s.situation)) == jsonOf(f.of(s.message))
		}
		if fits {
			return e
		}
	}
	return flagIn(f, call, samples)
}

// explainIndex decides whether a field that is named like an entry's index can be filled in with that index. It
// can if the leader does so, or leaves the field unset. A Raft that hides its no-op entries from applyCh may count
// only commands in the field, and the lab does not know how many of those precede an entry.
func explainIndex(f field, samples []sample) extra {
	isUnset, isIndex := true, true
	for _, s := range samples {
		if s.index <= traits.Append.Index {
			continue // a dummy entry before the first real one
		}
		value := number(f.of(s.message))
		if s.count == 0 && value == 0 {
			return extra{}
		}
		isUnset, isIndex = isUnset && value == 0, isIndex && value == s.index
	}
	if isUnset || isIndex {
		return extra{Meaning: "index"}
	}
	return extra{}
}

// flagIn returns the values of a flag that depends only on whether there are entries.
func flagIn(f field, call string, samples []sample) extra {
	var seen [2][]string // with and without entries
	isUnused := !isNumber(f.kind) || f.matches(`snap`)
	for _, s := range samples {
		value, at := jsonOf(f.of(s.message)), oneIf(s.count == 0)
		if !contains(seen[at], value) {
			seen[at] = append(seen[at], value)
		}
		isUnused = isUnused && value == jsonOf(reflect.Zero(f.kind))
	}
	loaded, empty := seen[0], seen[1]
	switch all := append(loaded[:len(loaded):len(loaded)], empty...); {
	// Any other number that is constant in the samples could be a term or an index that changes later.
	case !f.isFlag() && !isUnused || f.matches(preVote) || len(loaded) > 1:
	case call == "AppendEntries" && len(loaded) == 0:
	// A list in a vote request may be empty only because the log was.
	case call == "RequestVote" && f.isList():
	case len(empty) <= 1:
		return extra{"flag", [3]string{all[0], all[len(all)-1]}}
	case len(empty) == 2 && len(loaded) == 1 && contains(empty, loaded[0]):
		// The node has special heartbeats, but also sends ordinary appends without entries, as the lab does.
		return extra{"flag", [3]string{loaded[0], loaded[0], empty[oneIf(empty[0] == loaded[0])]}}
	}
	return extra{}
}
