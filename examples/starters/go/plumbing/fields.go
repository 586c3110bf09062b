package plumbing

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

const (
	depthMax      = 12
	itemsMax      = 2_000   // of one slice or map
	textBytesMax  = 200     // of one string
	fieldBytesMax = 500_000 // of one of Raft's fields, as JSON
	exactMax      = 1 << 53 // the lab would round a larger integer
)

// fieldWriter writes Raft's fields as JSON, including the private ones. It calls none of their methods.
type fieldWriter struct {
	strings.Builder
	parents    []reflect.Value
	fieldStart int
}

func fieldsAsJSON(raft reflect.Value) string {
	var w fieldWriter
	w.write(raft, 0)
	return w.String()
}

func (w *fieldWriter) write(value reflect.Value, depth int) {
	switch kind := value.Kind(); {
	case kind == reflect.Invalid:
		w.WriteString("null")
	case kind == reflect.Bool:
		w.WriteString(strconv.FormatBool(value.Bool()))
	case value.CanInt():
		w.number(strconv.FormatInt(value.Int(), 10), float64(value.Int()))
	case value.CanUint():
		w.number(strconv.FormatUint(value.Uint(), 10), float64(value.Uint()))
	case value.CanFloat():
		w.number(strconv.FormatFloat(value.Float(), 'g', -1, value.Type().Bits()), value.Float())
	case kind == reflect.String && value.Len() > textBytesMax:
		w.note(fmt.Sprintf("%s… (%d bytes)", value.String()[:textBytesMax], value.Len()))
	case kind == reflect.String:
		w.quote(value.String())
	case depth > depthMax || w.isFull():
		w.note("…")
	case kind == reflect.Interface:
		w.write(value.Elem(), depth)
	case kind == reflect.Pointer && slices.ContainsFunc(w.parents, value.Equal):
		w.note("cycle")
	case kind == reflect.Pointer:
		w.parents = append(w.parents, value)
		w.write(value.Elem(), depth)
		w.parents = w.parents[:len(w.parents)-1]
	case kind == reflect.Slice || kind == reflect.Array:
		w.list(value, depth)
	case kind == reflect.Map:
		w.entries(value, depth)
	case kind == reflect.Struct && !isOpaque(value.Type()):
		w.members(value, depth)
	default:
		w.note(cmp.Or(value.Type().Name(), kind.String()))
	}
}

func isOpaque(of reflect.Type) bool {
	path := of.PkgPath()
	isOwn := path == "" || path == "main" || strings.HasPrefix(path, "my-node/")
	return !isOwn || of == reflect.TypeFor[Client]() || of == reflect.TypeFor[Journal]()
}

func (w *fieldWriter) members(value reflect.Value, depth int) {
	w.WriteByte('{')
	for at := range value.NumField() {
		if depth == 0 {
			w.fieldStart = w.Len()
		}
		w.key(at, value.Type().Field(at).Name)
		w.write(value.Field(at), depth+1)
	}
	w.WriteByte('}')
}

func (w *fieldWriter) list(value reflect.Value, depth int) {
	w.WriteByte('[')
	for at := range value.Len() {
		if at > 0 {
			w.WriteByte(',')
		}
		if at == itemsMax || w.isFull() {
			w.note(fmt.Sprint(value.Len()-at, " more"))
			break
		}
		w.write(value.Index(at), depth+1)
	}
	w.WriteByte(']')
}

func (w *fieldWriter) entries(value reflect.Value, depth int) {
	type entry struct {
		name string
		item reflect.Value
	}
	var all []entry
	for key, item := range value.Seq2() {
		name := fieldWriter{parents: w.parents}
		if key.Kind() == reflect.String && key.String() != "$" {
			name.WriteString(key.String())
		} else {
			name.write(key, depth+1)
		}
		all = append(all, entry{name.String(), item})
	}
	slices.SortFunc(all, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	w.WriteByte('{')
	for at, each := range all {
		if at == itemsMax || w.isFull() {
			w.key(at, "…")
			w.note(fmt.Sprint(len(all)-at, " more"))
			break
		}
		if at > 0 && each.name == all[at-1].name { // as for two clients
			each.name += fmt.Sprint(" #", at+1)
		}
		w.key(at, each.name)
		w.write(each.item, depth+1)
	}
	w.WriteByte('}')
}

func (w *fieldWriter) isFull() bool {
	return w.Len()-w.fieldStart > fieldBytesMax
}

func (w *fieldWriter) key(at int, name string) {
	if at > 0 {
		w.WriteByte(',')
	}
	w.quote(name)
	w.WriteByte(':')
}

func (w *fieldWriter) number(text string, value float64) {
	if math.Abs(value) < exactMax {
		w.WriteString(text)
	} else {
		w.note(text)
	}
}

// note stands for something that JSON lacks, or that is left out.
func (w *fieldWriter) note(text string) {
	w.WriteString(`{"$":` + ToJSON(text) + "}")
}

func (w *fieldWriter) quote(text string) {
	if strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }) {
		w.WriteString(ToJSON(text))
	} else {
		w.WriteString(`"` + text + `"`)
	}
}
