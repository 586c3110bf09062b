//go:build go1.24
// +build go1.24

package fields

import (
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"
)

const (
	textBytesMax = 200
	exactMax     = 1 << 53 // the lab would round a larger integer
)

type Options struct {
	// PackagePath is the import path of the student's package.
	PackagePath string
	// Epoch is the time that is shown as 0 s.
	Epoch time.Time
	// ReadsMaps must be false if a loop over a map changes the order of later ones.
	ReadsMaps bool
}

// leftOut stands for the last items of a long slice.
type leftOut int

// A layout lists the fields of a struct that are shown.
type layout struct {
	of       reflect.Type
	members  []reflect.StructField
	isAtomic bool
}

// layoutOf shows the student's structs, and plain data such as TinyKV's entries. Locks, timers and peers get no fields.
func (w *Watcher) layoutOf(of reflect.Type) *layout {
	for at := range w.layouts {
		if w.layouts[at].of == of {
			return &w.layouts[at]
		}
	}
	found := layout{of: of, isAtomic: of.PkgPath() == "sync/atomic"}
	for at := range of.NumField() {
		if member := of.Field(at); member.Name != "_" && !strings.HasPrefix(member.Name, "XXX_") {
			found.members = append(found.members, member)
		}
	}
	isOwn := of.PkgPath() == "" || strings.HasPrefix(of.PkgPath()+"/", w.PackagePath+"/")
	isPrivate := func(member reflect.StructField) bool { return !member.IsExported() }
	// The lab's packages may be inside the student's folder.
	isOfLab := of.Name() == "Persister" || of.Name() == "ClientEnd" || strings.Contains(of.PkgPath(), "/raft-lab-")
	if isOfLab || !isOwn && slices.ContainsFunc(found.members, isPrivate) {
		found.members = nil
	}
	w.layouts = append(w.layouts, found)
	return &found
}

// open looks through pointers, interfaces and atomic variables. It returns either a value with parts and its
// opening bracket, or only a text. Apart from its parts, a flat value changes only together with its own memory.
func (w *Watcher) open(value reflect.Value) (content reflect.Value, text []byte, isFlat bool) {
	isFlat = true
	for {
		switch kind := value.Kind(); {
		case kind == reflect.Interface:
			value = exported(value).Elem()
		case kind == reflect.Pointer && !value.IsNil():
			for _, parent := range w.parents {
				if parent.UnsafePointer() == value.UnsafePointer() && parent.Type() == value.Type() {
					return content, appendNote(w.scratch[:0], "cycle"), false
				}
			}
			w.parents, value = append(w.parents, value), value.Elem()
			isFlat = isFlat && w.isOpaque(value.Type())
		case kind == reflect.Struct && !value.CanAddr():
			addressable := reflect.New(value.Type()).Elem()
			addressable.Set(value)
			value = addressable
		case kind == reflect.Struct && w.layoutOf(value.Type()).isAtomic:
			value = atomicContent(value)
		case !w.hasParts(value):
			w.scratch = w.appendLeaf(w.scratch[:0], value)
			return content, w.scratch, isFlat && kind != reflect.Map && (kind != reflect.Slice || value.Len() == 0)
		case len(w.path) > depthMax || w.room < 0:
			return content, appendNote(w.scratch[:0], "…"), false
		case kind == reflect.Slice || kind == reflect.Array:
			return value, append(w.scratch[:0], '['), isFlat
		default:
			return value, append(w.scratch[:0], '{'), isFlat
		}
	}
}

func atomicContent(variable reflect.Value) reflect.Value {
	content := variable.Field(variable.NumField() - 1)
	switch {
	case content.Kind() == reflect.UnsafePointer: // the first field of a Pointer[T] is a [0]*T
		return reflect.NewAt(variable.Field(0).Type().Elem().Elem(), content.UnsafePointer())
	case variable.Type().Name() == "Bool":
		return reflect.ValueOf(!content.IsZero())
	}
	return content
}

func (w *Watcher) isOpaque(of reflect.Type) bool {
	if of.Kind() != reflect.Struct || of == reflect.TypeFor[time.Time]() {
		return false
	}
	found := w.layoutOf(of)
	return found.members == nil && !found.isAtomic
}

func (w *Watcher) hasParts(value reflect.Value) bool {
	switch value.Kind() {
	case reflect.Struct:
		return w.layoutOf(value.Type()).members != nil
	case reflect.Slice:
		return value.Type().Elem() != reflect.TypeFor[byte]()
	case reflect.Map:
		key := value.Type().Key().Kind()
		return w.ReadsMaps && value.Len() <= itemsMax && (key <= reflect.Uint64 || key == reflect.String)
	}
	return value.Kind() == reflect.Array
}

func (w *Watcher) appendLeaf(out []byte, value reflect.Value) []byte {
	switch kind := value.Kind(); {
	case kind == reflect.Invalid || kind == reflect.Pointer || kind == reflect.Slice && value.IsNil():
		return append(out, "null"...)
	case value.Type() == reflect.TypeFor[time.Duration]():
		return appendNote(out, time.Duration(value.Int()).String())
	case value.Type() == reflect.TypeFor[leftOut]():
		return appendCount(out, int(value.Int()), " more")
	case value.Type() == reflect.TypeFor[time.Time]():
		moment := *(*time.Time)(unsafe.Pointer(value.UnsafeAddr()))
		if moment.IsZero() {
			return appendNote(out, "zero time")
		}
		return append(strconv.AppendFloat(append(out, `{"$":"at `...), moment.Sub(w.Epoch).Seconds(), 'f', 3, 64), ` s"}`...)
	case value.CanInt() && math.Abs(float64(value.Int())) >= exactMax, value.CanUint() && value.Uint() >= exactMax,
		value.CanFloat() && !(math.Abs(value.Float()) < exactMax):
		return append(appendScalar(append(out, `{"$":"`...), value), `"}`...)
	case kind <= reflect.Float64:
		return appendScalar(out, value)
	case kind == reflect.String && value.Len() > textBytesMax:
		return appendNote(out, value.String()[:textBytesMax]+"…")
	case kind == reflect.String:
		return appendQuoted(out, value.String())
	case kind == reflect.Slice && value.Len() <= textBytesMax && utf8.Valid(value.Bytes()):
		return appendQuoted(out, unsafe.String(unsafe.SliceData(value.Bytes()), value.Len()))
	case kind == reflect.Slice:
		return appendCount(out, value.Len(), " bytes")
	case kind == reflect.Map:
		return appendCount(out, value.Len(), " entries")
	}
	return appendNote(out, value.Type().String())
}

func appendScalar(out []byte, value reflect.Value) []byte {
	switch {
	case value.CanInt():
		return strconv.AppendInt(out, value.Int(), 10)
	case value.CanUint():
		return strconv.AppendUint(out, value.Uint(), 10)
	case value.CanFloat():
		return strconv.AppendFloat(out, value.Float(), 'g', -1, value.Type().Bits())
	}
	return strconv.AppendBool(out, value.Bool())
}

func appendKey(out []byte, key reflect.Value) []byte {
	switch {
	case key.Kind() != reflect.String:
		return appendScalar(out, key)
	case key.String() == "$":
		return appendQuoted(out, "$")
	}
	return append(out, key.String()...)
}

// appendNote adds a value that JSON lacks, or that is left out.
func appendNote(out []byte, text string) []byte {
	return append(appendQuoted(append(out, `{"$":`...), text), '}')
}

func appendCount(out []byte, count int, unit string) []byte {
	out = strconv.AppendInt(append(out, `{"$":"`...), int64(count), 10)
	return append(append(out, unit...), `"}`...)
}

func appendQuoted(out []byte, text string) []byte {
	const digits = "0123456789abcdef"
	out = append(out, '"')
	for _, b := range []byte(text) {
		switch {
		case b == '"' || b == '\\':
			out = append(out, '\\', b)
		case b < ' ':
			out = append(out, '\\', 'u', '0', '0', digits[b>>4], digits[b&15])
		default:
			out = append(out, b)
		}
	}
	return append(out, '"')
}
