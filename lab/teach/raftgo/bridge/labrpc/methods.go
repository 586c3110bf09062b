package labrpc

import (
	"fmt"
	"reflect"
	"sort"
	"strings"
)

// A method describes an RPC handler of the student's Raft: its struct types, and how their fields map to
// Figure 2.
type method struct {
	name, call               string // call is the RPC's name in Figure 2, or empty for other RPCs
	args, reply, entry       reflect.Type
	inArgs, inReply, inEntry shape
	isByValue                bool // the handler takes its arguments by value
	isForPreVotes            bool
}

// methods holds the RPC handlers of the student's Raft by name. It may include helper functions that merely
// have the signature of a handler.
type methods map[string]*method

func readMethods(raft reflect.Type) methods {
	all := methods{}
	for i := 0; i < raft.NumMethod(); i++ {
		handler := raft.Method(i).Type
		// Some students have changed their labrpc to take handlers that return an error, as net/rpc does.
		hasResult := handler.NumOut() > 1 || handler.NumOut() == 1 && handler.Out(0).String() != "error"
		if handler.NumIn() != 3 || hasResult || handler.In(2).Kind() != reflect.Ptr || pointedAt(handler.In(1)).Kind() != reflect.Struct {
			continue
		}
		m := &method{name: raft.Method(i).Name, args: pointedAt(handler.In(1)), reply: handler.In(2).Elem()}
		m.isByValue, m.call = m.args == handler.In(1), callOf(m.name, m.args)
		m.isForPreVotes = m.call == "RequestVote" && field{words: strings.ToLower(m.name)}.matches(preVote)
		m.inArgs, m.inReply = readShape(m.args, m.call), readShape(m.reply, m.call+" response")
		if m.inArgs.has("entries") {
			m.entry = pointedAt(m.inArgs.fields["entries"].kind.Elem())
			m.inEntry = readShape(m.entry, "entry")
		}
		all[m.name] = m
	}
	return all
}

// callOf returns the RPC of Figure 2 that a method handles, judging by its name or else by its arguments.
func callOf(method string, args reflect.Type) string {
	name := strings.ToLower(method)
	switch {
	case strings.Contains(name, "timeout"):
		return ""
	case strings.Contains(name, "snap"):
		return "InstallSnapshot"
	case strings.Contains(name, "vote"):
		return "RequestVote"
	case strings.Contains(name, "append"):
		return "AppendEntries"
	}
	for _, call := range []string{"AppendEntries", "InstallSnapshot"} {
		if len(readShape(args, call).gaps) == 0 {
			return call
		}
	}
	return ""
}

// handlerFor returns the method that receives the lab's requests of one kind, or nil if it is not known. The
// kind is an RPC of Figure 2, or "heartbeat" for an AppendEntries without entries.
func (all methods) handlerFor(kind string) *method {
	if m := all[traits.Handlers[kind]]; m != nil {
		return m
	}
	if kind == "heartbeat" {
		return all.handlerFor("AppendEntries")
	}
	var found []*method
	for _, m := range all {
		if m.name == kind {
			return m
		} else if m.call == kind && !m.isForPreVotes {
			found = append(found, m)
		}
	}
	if len(found) == 1 {
		return found[0]
	}
	return nil
}

// whyNotRead lists the reasons why the lab can neither read nor respond to the method's requests.
func (m *method) whyNotRead() []problem {
	if m.call == "" {
		return []problem{{Text: fmt.Sprintf("the method %s matches no RPC of Figure 2", m.name)}}
	}
	problems := append(append([]problem{}, m.inArgs.gaps...), m.inEntry.gaps...)
	if _, isLearned := traits.Outcomes[m.name]; !isLearned {
		problems = append(problems, m.inReply.gaps...)
	}
	if m.call == "InstallSnapshot" && traits.Append.Index != 0 && traits.Snapshot == nil {
		problems = append(problems, problem{Text: "the lab cannot tell how " + m.name + " numbers the log, whose first entry does not have index 1"})
	}
	for _, f := range m.inArgs.others {
		// A flag can turn a vote request into a pre-vote, and a list can add log entries to a snapshot.
		changesMeaning := m.call == "RequestVote" && f.isFlag() || m.call == "InstallSnapshot" && isEntries(f.kind)
		if changesMeaning && m.extra(f, m.call).Meaning == "" {
			problems = append(problems, unknownField(f, m.call))
		}
	}
	return problems
}

// whyNotSent lists the reasons why the lab cannot build requests for the method.
func (m *method) whyNotSent() []problem {
	if problems := m.whyNotRead(); len(problems) > 0 {
		return problems
	}
	var problems []problem
	for _, part := range m.parts() {
		for _, f := range part.others {
			if m.extra(f, part.call).Meaning == "" {
				problems = append(problems, unknownField(f, part.call))
			}
		}
	}
	return problems
}

// A part is the arguments of a request, or a log entry in them.
type part struct {
	shape
	call string // the part's key in figure2
}

func (m *method) parts() []part { return []part{{m.inArgs, m.call}, {m.inEntry, "entry"}} }

func unknownField(f field, call string) problem {
	return problem{f.name + " matches no field of Figure 2", map[string][]string{f.name: meaningsFor(f, call)}}
}

// problems returns the reasons why no test case can run, and those that prevent only some test cases. Every
// test case needs to read the node's vote requests and appends.
func (all methods) problems() (fatal, partial []problem) {
	fatal = append(fatal, traits.Doubts...)
	for _, name := range traits.OtherRPCs {
		fatal = append(fatal, problem{Text: fmt.Sprintf("the method %s matches no RPC of Figure 2", name)})
	}
	if m := all[traits.PreVoteHandler]; m != nil && (traits.PreVote == nil || m.isForPreVotes && len(m.whyNotRead()) > 0) {
		fatal = append(append(fatal, unknownPreVotes), m.whyNotRead()...)
	}
	isListed := map[*method]bool{}
	for _, kind := range []string{"RequestVote", "AppendEntries", "heartbeat", "InstallSnapshot"} {
		m, isNeeded := all.handlerFor(kind), kind != "InstallSnapshot"
		switch {
		case m == nil && isNeeded && kind != "heartbeat":
			fatal = append(fatal, noHandler(kind))
		case m == nil || isListed[m]:
		case isNeeded && len(m.whyNotRead()) > 0:
			fatal = append(fatal, m.whyNotRead()...)
		default:
			partial = append(partial, m.whyNotSent()...)
		}
		isListed[m] = true
	}
	return append(fatal, all.unusedHints()...), partial
}

func noHandler(kind string) problem {
	return problem{Text: "there is no method that clearly handles " + kind}
}

func (all methods) unusedHints() (problems []problem) {
	isUsed := map[string]bool{}
	for _, m := range all {
		for _, p := range append(m.parts(), part{m.inReply, m.call + " response"}) {
			for _, f := range p.fields {
				isUsed[f.name] = true
			}
			for _, f := range p.others {
				name, hint := f.hint()
				isCode := strings.HasSuffix(p.call, " response") && isOutcome(hint) && isScalar(f.kind)
				isUsed[name] = isUsed[name] || isCode || contains(meaningsFor(f, p.call), hint)
			}
		}
	}
	for name, hint := range hints {
		if !isUsed[name] {
			problems = append(problems, problem{Text: fmt.Sprintf("--hint maps %s to %s, but that field does not exist or cannot have that meaning", name, hint)})
		}
	}
	sort.Slice(problems, func(i, j int) bool { return problems[i].Text < problems[j].Text })
	return problems
}

func describe(problems []problem) string {
	var texts []string
	for _, p := range problems {
		texts = append(texts, p.Text)
	}
	return strings.Join(texts, "; ")
}

func contains(list []string, wanted string) bool {
	for _, item := range list {
		if item == wanted {
			return true
		}
	}
	return false
}
