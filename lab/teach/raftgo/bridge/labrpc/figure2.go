package labrpc

import (
	"fmt"
	"reflect"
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
// "prevLogTerm". extras.go has the meanings of the other fields of a request.
var figure2 = map[string][]fieldSpec{
	"RequestVote": {
		{"lastLogTerm", `(last|latest|log).*t(er|re)m`, isNumber, false},
		{"lastLogIndex", `(last|latest).*(ind|idx|logid$)|log(ind|idx)`, isNumber, false},
		{"term", `t(er|re)m`, isNumber, false},
		{"preVote", preVote, isBool, true},
	},
	"RequestVote response": {
		{"term", `t(er|re)m`, isNumber, false},
		{"voteGranted", granted, isBool, false},
	},
	"AppendEntries": {
		{"entries", ``, isEntries, false},
		{"leaderCommit", `comm?it`, isNumber, false},
		{"prevLogTerm", `(pre|last).*t(er|re)m|term.*(before|pre)`, isNumber, false},
		{"prevLogIndex", `(pre|last).*(ind|idx|logid$)|(ind|idx).*(before|pre)`, isNumber, false},
		{"term", `t(er|re)m`, isNumber, false},
	},
	"AppendEntries response": {
		{"term", ownTerm, isNumber, false},
		{"success", yes, isBool, false},
		{"matchIndex", onlyByHint, isNumber, true},
		{"nextIndex", onlyByHint, isNumber, true},
	},
	"InstallSnapshot": {
		{"data", ``, isBytes, false},
		{"lastIncludedTerm", `(last|incl|snap).*t(er|re)m`, isNumber, false},
		{"lastIncludedIndex", `(last|incl|snap).*(ind|idx)|included$|included?id$`, isNumber, false},
		{"term", `t(er|re)m`, isNumber, false},
		{"offset", `offset`, isNumber, true},
		{"done", `done`, isBool, true},
		// Some students send the command of the snapshot's last entry. The lab returns it with the snapshot.
		{"command", `(last|incl).*(cmd|command)`, isAnything, true},
	},
	"InstallSnapshot response": {
		{"term", ownTerm, isNumber, false},
	},
	"entry": {
		{"term", `t(er|re)m`, isNumber, false},
		{"command", ``, isAnything, false},
		// Some students use the course's ApplyMsg struct as their log entry, so an entry may have this field.
		{"commandValid", `^(command)?valid$|commandvalid$`, isBool, true},
	},
}

const (
	ownTerm    = `^(curr?|current|my|now|new|reply|resp|response|follower|receiver|peer|server|node|voter|own|local|self|ret)?t(er|re)m(id|no|num|number)?$`
	yes        = `^(is)?(succ|ok$|accept|agree)`
	granted    = `^(is|has|get)?vote(d|for|granted|result)?$|grant|` + yes
	onlyByHint = `^ ` // matches no name
)

// A shape maps the fields of a Figure 2 message to those of a student's struct.
type shape struct {
	fields map[string]field // by JSON name
	others []field          // the fields that Figure 2 does not have
	gaps   []problem        // the fields of Figure 2 that could not be mapped
}

// A problem is a reason why a message cannot be mapped.
type problem struct {
	Text string
	// Hints lists the fields that a --hint file could describe to solve the problem, with their possible
	// meanings.
	Hints map[string][]string
}

// readShape maps the fields of a student's struct to those of a Figure 2 message. An ambiguous field is never
// guessed, because a wrong guess could make a correct node fail a test.
func readShape(structure reflect.Type, call string) shape {
	s := shape{fields: map[string]field{}, others: fieldsOf(structure)}
	var missing []fieldSpec
	for _, part := range figure2[call] {
		if found := candidates(s.others, part); len(found) == 1 {
			s.take(part.jsonName, found[0])
		} else if !part.isOptional {
			missing = append(missing, part)
		}
	}
	for _, part := range missing {
		var suitable []field
		for _, f := range s.others {
			fits := part.hasType(f.kind) || isOutcome(part.jsonName) && isScalar(f.kind)
			if _, hint := f.hint(); hint == "" && fits && !f.matches(sender) {
				suitable = append(suitable, f)
			}
		}
		// Every log entry has a term, so an entry's only number is its term, whatever the name.
		if call == "entry" && part.jsonName == "term" && len(suitable) == 1 && !suitable[0].matches(`ind|idx`) {
			s.take("term", suitable[0])
			continue
		}
		gap := problem{fmt.Sprintf("%s has no field that is clearly %s", structure.Name(), part.jsonName), map[string][]string{}}
		var names []string
		for _, f := range suitable {
			gap.Hints[f.name] = append([]string{part.jsonName}, meaningsFor(f, call)...)
			names = append(names, f.name)
		}
		if f, isHinted := hintedCode(s.others); isHinted && isOutcome(part.jsonName) {
			gap.Text = "--hint names " + f.name + ", but the lab found no fixed values in it for acceptance and rejection"
		} else if len(names) > 0 && isOutcome(part.jsonName) {
			gap.Text += " (it may be " + strings.Join(names, " or ") + ")"
		}
		s.gaps = append(s.gaps, gap)
	}
	return s
}

func (s *shape) take(jsonName string, taken field) {
	s.fields[jsonName] = taken
	var others []field
	for _, f := range s.others {
		if f.name != taken.name {
			others = append(others, f)
		}
	}
	s.others = others
}

func (s shape) has(jsonName string) bool { return s.fields[jsonName].path != nil }

// get returns the value of a numeric field, in the student's numbering. It returns 0 if there is no such
// field.
func (s shape) get(message reflect.Value, jsonName string) int64 {
	if !s.has(jsonName) {
		return 0
	}
	return number(s.fields[jsonName].of(message))
}

// candidates returns the fields that could be the given Figure 2 field. If the user's --hint file or an exact
// name selects a field, only that one is returned. Otherwise the least deeply nested fields whose names match
// the pattern are returned.
func candidates(fields []field, part fieldSpec) (found []field) {
	if _, isHinted := hintedCode(fields); isHinted && isOutcome(part.jsonName) {
		return nil // learnOutcome finds out what its values mean
	}
	for _, f := range fields {
		if _, hint := f.hint(); hint == part.jsonName && part.hasType(f.kind) {
			return []field{f}
		}
	}
	for _, f := range fields {
		if _, hint := f.hint(); hint != "" || !part.hasType(f.kind) || part.names == onlyByHint {
			continue
		}
		switch {
		case f.words == strings.ToLower(part.jsonName):
			return []field{f}
		case !f.matches(part.names):
		case len(found) == 0 || f.depth < found[0].depth:
			found = []field{f}
		case f.depth == found[0].depth:
			found = append(found, f)
		}
	}
	return found
}
