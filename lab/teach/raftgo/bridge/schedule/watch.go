package schedule

import (
	"reflect"
	"strconv"
	"strings"
)

// The variables of Figure 2, each with parts of the names that students give it, the likeliest first. They are
// only used to find source lines, so a wrong guess never changes a verdict.
var variables = []struct {
	name   string
	isList bool
	parts  []string
}{
	{"term", false, []string{"currentterm", "curterm", "currterm", "term"}},
	{"vote", false, []string{"votedfor", "votefor", "voted", "vote"}},
	{"role", false, []string{"role", "state", "status", "identity", "isleader", "mode", "type"}},
	{"commit", false, []string{"commitindex", "commit"}},
	{"snapshot", false, []string{"includedindex", "includeindex", "snapshotindex", "includedidx", "snapshotidx"}},
	{"log", true, []string{"log", "entr"}},
}

const nestingMax = 4

// A field is a part of the student's Raft, given by the field numbers that lead to it.
type field struct {
	path   []int
	name   string
	isList bool
}

type watch struct {
	variable, value string
	path            []int
}

var (
	watched  reflect.Value
	watches  []watch
	onChange func(change string)
)

// Watch reports each variable of raft as a line "name value": now, and whenever an assignment has changed it.
// It looks into the structs of the package with the given import path.
func Watch(raft reflect.Value, packagePath string, report func(change string)) {
	watched, onChange = raft, report
	fields := fieldsOf(raft, packagePath, field{})
	for _, variable := range variables {
		if path := bestMatch(fields, variable.parts, variable.isList); path != nil {
			watches = append(watches, watch{variable: variable.name, path: path})
		}
	}
	Assigned("")
}

// OnAssignment is called before an assignment with "", and after it with its line, unless it is nil. So a change
// that was made elsewhere, as by a library, is never taken for that of the assignment.
var OnAssignment func(line string)

// Assigning is called before each statement that may change a field.
func Assigning() {
	if OnAssignment != nil {
		OnAssignment("")
	}
}

// Assigned is called after it, with a line such as "raft.go:12".
func Assigned(line string) {
	if OnAssignment != nil {
		OnAssignment(line)
	}
	for i := range watches {
		w, value := &watches[i], watched
		for _, number := range w.path {
			if value = contentOf(value); value.Kind() == reflect.Struct && number < value.NumField() {
				value = value.Field(number)
			}
		}
		if text := textOf(value); text != w.value {
			w.value = text
			onChange(w.variable + " " + text + "\n")
		}
	}
}

func fieldsOf(value reflect.Value, packagePath string, at field) (fields []field) {
	value = contentOf(value)
	switch kind := value.Kind(); {
	case kind == reflect.Slice:
		element := value.Type().Elem().Kind()
		if at.isList = element == reflect.Struct || element == reflect.Ptr; at.isList {
			return []field{at}
		}
	case kind <= reflect.Uint64 || kind == reflect.String:
		return []field{at}
	case kind == reflect.Struct && len(at.path) < nestingMax:
		if at.path != nil && !strings.HasPrefix(value.Type().PkgPath(), packagePath) {
			return nil
		}
		for i := 0; i < value.NumField(); i++ {
			inner := field{path: append(append([]int{}, at.path...), i)}
			inner.name = strings.ToLower(strings.ReplaceAll(value.Type().Field(i).Name, "_", ""))
			if value.Field(i).Kind() == reflect.Slice {
				inner.name += at.name // as in log.items
			}
			fields = append(fields, fieldsOf(value.Field(i), packagePath, inner)...)
		}
	}
	return fields
}

// bestMatch returns the path of the field with the shortest name among those that contain the first possible part.
func bestMatch(fields []field, parts []string, isList bool) []int {
	for _, part := range parts {
		var best field
		for _, f := range fields {
			if f.isList == isList && strings.Contains(f.name, part) && (best.path == nil || len(f.name) < len(best.name)) {
				best = f
			}
		}
		if best.path != nil {
			return best.path
		}
	}
	return nil
}

// contentOf looks through pointers, interfaces and the types of sync/atomic.
func contentOf(value reflect.Value) reflect.Value {
	for i := 0; i < nestingMax; i++ {
		if kind := value.Kind(); kind == reflect.Ptr || kind == reflect.Interface {
			value = value.Elem()
		} else if kind == reflect.Struct && value.Type().PkgPath() == "sync/atomic" {
			value = value.Field(value.NumField() - 1)
		} else {
			break
		}
	}
	return value
}

// textOf formats a variable. A log is given by its length and the numbers in its last entry. The package fmt is
// avoided, because it would call the student's String methods.
func textOf(value reflect.Value) string {
	switch value = contentOf(value); {
	case value.Kind() == reflect.Bool:
		return strconv.FormatBool(value.Bool())
	case value.Kind() >= reflect.Int && value.Kind() <= reflect.Int64:
		return strconv.FormatInt(value.Int(), 10)
	case value.Kind() >= reflect.Uint && value.Kind() <= reflect.Uint64:
		return strconv.FormatUint(value.Uint(), 10)
	case value.Kind() == reflect.String:
		return strconv.Quote(value.String())
	case value.Kind() != reflect.Slice:
		return "nil"
	case value.Len() == 0:
		return "0"
	}
	text, last := strconv.Itoa(value.Len()), contentOf(value.Index(value.Len()-1))
	for i := 0; last.Kind() == reflect.Struct && i < last.NumField(); i++ {
		if kind := last.Field(i).Kind(); kind >= reflect.Int && kind <= reflect.Uint64 {
			text += " " + textOf(last.Field(i))
		}
	}
	return text
}
