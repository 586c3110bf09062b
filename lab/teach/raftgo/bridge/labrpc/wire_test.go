package labrpc

import (
	"reflect"
	"testing"
)

type IndexedEntry struct {
	Command     interface{}
	Term, Index int
}

type IndexedArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                                 []IndexedEntry
}

type indexing struct{}

func (indexing) AppendEntries(*IndexedArgs, *struct {
	Term    int
	Success bool
}) {
}

func TestAnAppendMayRepeatItsPreviousEntry(t *testing.T) {
	withState(t, nil, Traits{Extras: map[string]extra{}})
	m := readMethods(reflect.TypeOf(indexing{}))["AppendEntries"]
	m.noteExtra(m.inEntry.others[0], "entry", extra{Meaning: "index"})
	for name, test := range map[string]struct {
		previous int
		first    IndexedEntry
		last     int64
	}{
		"repeated":     {4, IndexedEntry{"a", 2, 4}, 5},
		"usual":        {4, IndexedEntry{"a", 2, 5}, 6},
		"another term": {4, IndexedEntry{"a", 3, 4}, 6},
		"unset":        {0, IndexedEntry{"a", 2, 0}, 2},
	} {
		entries := []IndexedEntry{test.first, {"b", 3, test.first.Index + 1}}
		args := reflect.ValueOf(IndexedArgs{Term: 3, PrevLogIndex: test.previous, PrevLogTerm: 2, Entries: entries})
		sent := len(m.request(args)["entries"].([]line))
		if last := m.lastIndexIn(args); last != test.last || int64(test.previous+sent) != last {
			t.Errorf("%s: got %d entries up to %d", name, sent, last)
		}
	}
}
