//go:build go1.24
// +build go1.24

package fields

import (
	"math"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

type entry struct {
	term    int
	command any
}

type raft struct {
	mu       sync.Mutex
	log      []entry
	pointers []*entry
	match    map[int]*entry
	granted  []bool
	dead     atomic.Bool
	latest   atomic.Pointer[entry]
	deadline time.Time
	other    any
}

func watch(r *raft) func(isQuick bool) []byte {
	w := &Watcher{Options: Options{PackagePath: "bridge/fields", Epoch: time.Unix(0, 0), ReadsMaps: true}}
	w.Compare(reflect.ValueOf(r), false)
	return func(isQuick bool) []byte { return w.Compare(reflect.ValueOf(r), isQuick) }
}

func TestEachChangeIsOneWrite(t *testing.T) {
	r := &raft{log: []entry{{}}, granted: make([]bool, 2)}
	compare := watch(r)
	for _, row := range []struct {
		change func()
		want   string
	}{
		{func() { r.log = append(r.log, entry{1, "a\n"}) }, `["log","1"],"value":{"term":1,"command":"a\u000a"}`},
		{func() { r.log[0].term = 2 }, `["log","0","term"],"value":2`},
		{func() { r.log[1].command = []byte{255} }, `["log","1","command"],"value":{"$":"1 bytes"}`},
		{func() { r.log[1].command.([]byte)[0] = 'x' }, `["log","1","command"],"value":"x"`},
		{func() { r.log = nil }, `["log","0"]`},
		{func() { r.match = map[int]*entry{7: {}} }, `["match","7"],"value":{"term":0,"command":null}`},
		{func() { r.match[7].term++ }, `["match","7","term"],"value":1`},
		{func() { delete(r.match, 7) }, `["match","7"]`},
		{func() { r.granted[1] = true }, `["granted","1"],"value":true`},
		{func() { r.mu.Lock(); r.dead.Store(true) }, `["dead"],"value":true`},
		{func() { r.latest.Store(&entry{}) }, `["latest"],"value":{"term":0,"command":null}`},
		{func() { r.deadline = time.Unix(2, 5e8) }, `["deadline"],"value":{"$":"at 2.500 s"}`},
		{func() { r.other = r }, `["other"],"value":{"$":"cycle"}`},
		{func() { r.other = math.NaN() }, `["other"],"value":{"$":"NaN"}`},
		{func() { r.other = entry{1, map[string]int{"$": 1}} }, `["other"],"value":{"term":1,"command":{"\"$\"":1}}`},
		{func() { r.other = struct{ c chan int }{} }, `["other"],"value":{"c":{"$":"chan int"}}`},
		{func() { r.other = make([]int, itemsMax+3) }, `["other"],"value":[` + strings.Repeat("0,", itemsMax) + `{"$":"3 more"}]`},
	} {
		row.change()
		if got, want := string(compare(true)), `[{"path":`+row.want+`}]`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if rest := compare(false); len(rest) > 0 {
			t.Errorf("%s was followed by %s", row.want, rest)
		}
	}
}

func TestFullComparisonFindsWhatQuickOneSkips(t *testing.T) {
	r := &raft{}
	for range quickItemsMax + 1 {
		r.pointers = append(r.pointers, &entry{})
	}
	compare := watch(r)
	r.pointers[3].term = 1
	compare(true)
	if got := string(compare(false)); got != `[{"path":["pointers","3","term"],"value":1}]` {
		t.Error(got)
	}
}

func TestUnchangedFieldsAllocateNothing(t *testing.T) {
	compare := watch(&raft{log: []entry{{1, []byte("a")}}, match: map[int]*entry{1000: {}}, other: time.Second})
	if count := testing.AllocsPerRun(10, func() { compare(false) }); count > 0 {
		t.Error(count)
	}
}
