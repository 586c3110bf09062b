package labrpc

import (
	"reflect"
	"regexp"
	"strings"
	"sync"
)

// A field is an exported field of a student's message, possibly inside nested structs.
type field struct {
	// name identifies the field in hints and messages, as in "InstallSnapshotArgs.Snapshot.Index".
	name string
	// words joins the names on the way to the field in lower case, as in "snapshotindex".
	words string
	path  []int
	depth int // the number of enclosing structs, other than the message and embedded structs
	kind  reflect.Type
}

// pathLengthMax ends the search for fields in a struct that refers to itself.
const pathLengthMax = 4

// fieldsOf lists the fields of a message. A nested struct is replaced by its own fields, unless it
// exports none, as time.Time does.
func fieldsOf(message reflect.Type) []field {
	if message.Kind() != reflect.Struct {
		return nil
	}
	return field{name: message.Name(), kind: message}.leaves()
}

func (f field) leaves() (fields []field) {
	structure := pointedAt(f.kind)
	if structure.Kind() != reflect.Struct || len(f.path) == pathLengthMax {
		return []field{f}
	}
	for i := 0; i < structure.NumField(); i++ {
		own := structure.Field(i)
		if own.PkgPath != "" {
			continue // gob does not send unexported fields
		}
		inner := field{f.name + "." + own.Name, f.words, append(f.path[:len(f.path):len(f.path)], i), f.depth, own.Type}
		if !own.Anonymous {
			inner.words += strings.ToLower(strings.Replace(own.Name, "_", "", -1))
			if f.words != "" {
				inner.depth++
			}
		}
		fields = append(fields, inner.leaves()...)
	}
	if len(fields) == 0 && len(f.path) > 0 {
		return []field{f}
	}
	return fields
}

// of returns the field's value in a message. A field behind a nil pointer has the zero value.
func (f field) of(message reflect.Value) reflect.Value {
	for _, at := range f.path {
		if message = reflect.Indirect(message); !message.IsValid() {
			return reflect.Zero(f.kind)
		}
		message = message.Field(at)
	}
	return message
}

// in returns the field for writing, and allocates the structs on the way to it.
func (f field) in(message reflect.Value) reflect.Value {
	for _, at := range f.path {
		if message.Kind() == reflect.Ptr && message.IsNil() {
			message.Set(reflect.New(message.Type().Elem()))
		}
		message = reflect.Indirect(message).Field(at)
	}
	return message
}

// hint returns the meaning that the --hint file gives to the field or to a struct that contains it, and the
// name under which the file does so.
func (f field) hint() (name, meaning string) {
	for name, meaning := range hints {
		if name == f.name || meaning == "ignored" && strings.HasPrefix(f.name, name+".") {
			return name, meaning
		}
	}
	return "", ""
}

// matched and compiled cache the results and the patterns of matches, which runs for every message.
var matched, compiled sync.Map

func (f field) matches(pattern string) bool {
	key := [2]string{pattern, f.words}
	result, isCached := matched.Load(key)
	if !isCached {
		expression, isCompiled := compiled.Load(pattern)
		if !isCompiled {
			expression = regexp.MustCompile(pattern)
			compiled.Store(pattern, expression)
		}
		result = expression.(*regexp.Regexp).MatchString(f.words)
		matched.Store(key, result)
	}
	return result.(bool)
}

// isFlag reports whether the field is a boolean or looks like an enumeration.
func (f field) isFlag() bool {
	isNamedType := f.kind.PkgPath() != "" && !f.matches(`t(er|re)m|ind|idx|time`)
	return isBool(f.kind) || isScalar(f.kind) && (isNamedType || f.matches(`(type|kind|flag|mode|state|status|result|err|code)$`))
}

func (f field) isList() bool { return f.kind.Kind() == reflect.Slice || f.kind.Kind() == reflect.Map }

func isNumber(t reflect.Type) bool   { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }
func isScalar(t reflect.Type) bool   { return isNumber(t) || t.Kind() == reflect.String }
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
