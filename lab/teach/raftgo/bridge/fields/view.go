//go:build go1.24
// +build go1.24

// Package fields finds the changes of a student's Raft, as the writes of lab/formats/recording/recording.ts.
//
// It must not change the run. So it calls none of the student's methods, takes no locks, and allocates almost
// nothing unless a value has changed: Go would otherwise collect garbage in the middle of a step.
package fields

import (
	"bytes"
	"reflect"
	"slices"
	"strconv"
	"unsafe"
)

const (
	depthMax = 12
	itemsMax = 5_000   // of one slice or map
	viewsMax = 100_000 // in one of the root's fields
	// A quick comparison skips a longer map, and does not follow the unchanged pointers in a longer slice.
	quickItemsMax = 16
)

// A view is a value as it was last reported.
type view struct {
	key   string // in its parent
	of    reflect.Type
	text  []byte // the JSON of a value without parts, or else an opening bracket
	parts []*view
	// A copy of the value's bytes, and of those of a slice's items. A flat value cannot change unless they do.
	memory, items        []uint64
	isFlat, hasFlatItems bool
	// For a map: its parts by key, and variables that receive each entry.
	byKey               map[string]*view
	entryKey, entryItem reflect.Value
	seenIn              int // the last comparison that found this entry in its map
}

// A Watcher compares one value with its earlier state.
type Watcher struct {
	Options
	// Visits counts the values that were compared.
	Visits int

	root       view
	path       []*view
	parents    []reflect.Value
	writes     []byte
	scratch    []byte
	comparison int
	room       int
	isQuick    bool
	layouts    []layout
}

// Compare returns the writes since its last call as a JSON array, or nothing. The result is valid until the next call.
func (w *Watcher) Compare(root reflect.Value, isQuick bool) []byte {
	w.writes, w.isQuick, w.room = w.writes[:0], isQuick, viewsMax
	w.comparison++
	if w.root.text == nil {
		w.root.text = []byte{'{'}
	}
	w.update(&w.root, root, false)
	if len(w.writes) > 0 {
		w.writes[0] = '['
		w.writes = append(w.writes, ']')
	}
	return w.writes
}

// JSON returns any other value as a whole. The result is valid until the next call.
func (w *Watcher) JSON(value reflect.Value) []byte {
	var whole view
	w.room = viewsMax
	w.update(&whole, value, true)
	w.writes = whole.appendTo(w.writes[:0])
	return w.writes
}

// update brings a view up to date. If isSilent is set, the write of one of its parents will include it.
func (w *Watcher) update(v *view, value reflect.Value, isSilent bool) {
	w.Visits++
	if v.isFlat && isSame(v.memory, wordsOf(value)) {
		return
	}
	v.memory = append(v.memory[:0], wordsOf(value)...)
	parents := len(w.parents)
	content, text, isFlat := w.open(value)
	isNew := !bytes.Equal(text, v.text) || content.IsValid() && v.of != nil && v.of != content.Type()
	if isNew {
		*v = view{key: v.key, seenIn: v.seenIn, memory: v.memory, text: append(v.text[:0], text...)}
	}
	if content.IsValid() {
		v.of = content.Type()
		isFlat = w.updateParts(v, content, isSilent || isNew) && isFlat
	}
	v.isFlat, w.parents = isFlat, w.parents[:parents]
	if isNew && !isSilent {
		w.write(v)
	}
}

// updateParts reports whether the value is flat.
func (w *Watcher) updateParts(v *view, value reflect.Value, isSilent bool) bool {
	switch value.Kind() {
	case reflect.Struct:
		isFlat := true
		members := w.layoutOf(value.Type()).members
		for at := range members {
			if at == len(v.parts) {
				w.addPart(v, members[at].Name)
			}
			w.updatePart(v.parts[at], value.Field(members[at].Index[0]), isSilent)
			isFlat = isFlat && v.parts[at].isFlat
		}
		return isFlat
	case reflect.Map:
		w.updateMap(v, value, isSilent)
	default:
		w.updateList(v, value, isSilent)
	}
	return false
}

func (w *Watcher) updateList(v *view, list reflect.Value, isSilent bool) {
	length := min(list.Len(), itemsMax)
	var items []uint64
	if length > 0 {
		items = wordsFrom(list.Index(0), length)
	}
	w.Visits += len(items) / wordsPerVisit
	first := 0
	if v.hasFlatItems || w.isQuick && length > quickItemsMax {
		first = commonLength(v.items, items) * length / max(1, len(items))
	}
	v.hasFlatItems = v.hasFlatItems || first == 0
	kept := first * len(items) / max(1, length)
	v.items = append(v.items[:kept], items[kept:]...)
	shown := min(list.Len(), itemsMax+1)
	if shown < len(v.parts) {
		w.remove(v.parts[shown])
		v.parts = slices.Delete(v.parts, shown, len(v.parts))
	}
	for at := first; at < shown; at++ {
		if at == len(v.parts) {
			w.addPart(v, strconv.Itoa(at))
		}
		item := list.Index(at)
		if at == itemsMax {
			item = reflect.ValueOf(leftOut(list.Len() - at))
		}
		w.updatePart(v.parts[at], item, isSilent)
		v.hasFlatItems = v.hasFlatItems && v.parts[at].isFlat
	}
}

func (w *Watcher) updateMap(v *view, entries reflect.Value, isSilent bool) {
	if v.byKey == nil {
		v.byKey = map[string]*view{}
		v.entryKey, v.entryItem = reflect.New(v.of.Key()).Elem(), reflect.New(v.of.Elem()).Elem()
	} else if w.isQuick && max(entries.Len(), len(v.parts)) > quickItemsMax {
		return
	}
	for entry := exported(entries).MapRange(); entry.Next(); {
		v.entryKey.SetIterKey(entry)
		v.entryItem.SetIterValue(entry)
		w.scratch = appendKey(w.scratch[:0], v.entryKey)
		part := v.byKey[string(w.scratch)]
		if part == nil {
			part = w.addPart(v, string(w.scratch))
			v.byKey[part.key] = part
		}
		part.seenIn = w.comparison
		w.updatePart(part, v.entryItem, isSilent)
	}
	v.parts = slices.DeleteFunc(v.parts, func(part *view) bool {
		if part.seenIn != w.comparison {
			delete(v.byKey, part.key)
			w.remove(part)
		}
		return part.seenIn != w.comparison
	})
}

func (w *Watcher) addPart(v *view, key string) *view {
	v.parts = append(v.parts, &view{key: key})
	return v.parts[len(v.parts)-1]
}

func (w *Watcher) updatePart(part *view, value reflect.Value, isSilent bool) {
	if w.room--; len(w.path) == 0 {
		w.room = viewsMax
	}
	w.path = append(w.path, part)
	w.update(part, value, isSilent)
	w.path = w.path[:len(w.path)-1]
}

func (w *Watcher) remove(part *view) {
	w.path = append(w.path, part)
	w.write(nil)
	w.path = w.path[:len(w.path)-1]
}

func (w *Watcher) write(v *view) {
	out := append(w.writes, `,{"path":[`...)
	for at, part := range w.path {
		if at > 0 {
			out = append(out, ',')
		}
		out = appendQuoted(out, part.key)
	}
	out = append(out, ']')
	if v != nil {
		out = v.appendTo(append(out, `,"value":`...))
	}
	w.writes = append(out, '}')
}

func (v *view) appendTo(out []byte) []byte {
	if out = append(out, v.text...); v.of == nil {
		return out
	}
	isList := v.text[0] == '['
	for at, part := range v.parts {
		if at > 0 {
			out = append(out, ',')
		}
		if !isList {
			out = append(appendQuoted(out, part.key), ':')
		}
		out = part.appendTo(out)
	}
	if isList {
		return append(out, ']')
	}
	return append(out, '}')
}

// Memory is compared in words, because bytes.Equal goes byte by byte in WebAssembly.
const wordBytes, wordsPerVisit = 8, 64

func wordsOf(value reflect.Value) []uint64 { return wordsFrom(value, 1) }

// wordsFrom returns the memory of count values in a row, or nothing if that is not made of whole words.
func wordsFrom(first reflect.Value, count int) []uint64 {
	if !first.CanAddr() || first.Type().Align() != wordBytes {
		return nil
	}
	return unsafe.Slice((*uint64)(unsafe.Pointer(first.UnsafeAddr())), int(first.Type().Size())/wordBytes*count)
}

func commonLength(one, other []uint64) int {
	at := 0
	for at < len(one) && at < len(other) && one[at] == other[at] {
		at++
	}
	return at
}

func isSame(one, other []uint64) bool { return len(other) > 0 && slices.Equal(one, other) }

// exported lifts reflect's limits on a private field, which must be addressable.
func exported(field reflect.Value) reflect.Value {
	if field.CanInterface() {
		return field
	}
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
}
