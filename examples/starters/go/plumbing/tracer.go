package plumbing

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"strings"
)

const stackDepthMax = 64

// tracer records between which calls to the plumbing Raft changes its state. The lab asks for this after a failure.
// A nil tracer does nothing.
type tracer struct {
	raft      reflect.Value
	state     map[string]string
	changes   List[object]
	lastStack string
	fields    string // as last reported
}

// visit notes the changes since the last call, and returns the current stack.
func (t *tracer) visit() string {
	if t == nil {
		return ""
	}
	stack := ownStack()
	for _, variable := range []string{"term", "vote", "role", "log", "snapshot", "commit"} {
		value, exists := valueOf(t.raft, variable)
		if old, isKnown := t.state[variable]; exists && (!isKnown || value != old) {
			t.state[variable] = value
			t.changes = append(t.changes, object{"variable": variable, "value": value, "stack": stack, "since": t.lastStack})
		}
	}
	if stack != "" {
		t.lastStack = stack
	}
	return stack
}

// take returns the field "trace" for the response to an event.
func (t *tracer) take(raft Handlers) string {
	if t == nil {
		return ""
	}
	t.raft = reflect.ValueOf(raft)
	t.visit()
	trace := `"changes":` + ToJSON(t.changes)
	if fields := fieldsAsJSON(t.raft); fields != t.fields {
		t.fields = fields
		trace += `,"fields":` + fields
	}
	t.changes, t.lastStack = nil, ""
	return `,"trace":{` + trace + "}"
}

// valueOf reads a variable of the paper's Figure 2, if it has the name that the tutorial gives it.
func valueOf(raft reflect.Value, variable string) (string, bool) {
	names := map[string]string{"term": "currentTerm", "vote": "votedFor", "role": "role", "commit": "commitIndex"}
	value := fieldOf(raft, names[variable])
	switch log := fieldOf(raft, "log"); {
	case variable == "snapshot":
		value = fieldOf(fieldOf(raft, "snapshot"), "Index")
	case variable == "log" && log.Kind() == reflect.Slice:
		if log.Len() == 0 {
			return "0 0", true
		}
		return fmt.Sprint(log.Len(), " ", fieldOf(log.Index(log.Len()-1), "Term")), true
	}
	return fmt.Sprint(value), value.IsValid()
}

func fieldOf(value reflect.Value, name string) reflect.Value {
	if value = reflect.Indirect(value); value.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	return reflect.Indirect(value.FieldByName(name))
}

// ownStack lists the lines of the package main that are running, the innermost first.
func ownStack() string {
	callers := make([]uintptr, stackDepthMax)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	var lines []string
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if strings.HasPrefix(frame.Function, "main.") && frame.Function != "main.main" {
			lines = append(lines, fmt.Sprint(path.Base(frame.File), ":", frame.Line))
		}
	}
	return strings.Join(lines, " ")
}
