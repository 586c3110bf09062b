package labrpc

import (
	"reflect"
	"testing"
)

func TestTheStartOfTheLogIsIndexZeroAndTermZeroForTheLab(t *testing.T) {
	_, m := echoingServer(t, nil)
	for _, test := range []struct{ origin, sent, expected position }{
		{position{0, 1}, position{0, 1}, position{0, 0}},
		{position{0, 1}, position{0, 3}, position{0, 0}},
		{position{0, 1}, position{1, 1}, position{1, 1}},
		{position{-1, -1}, position{0, 0}, position{0, 0}},
		{position{-1, -1}, position{0, 2}, position{1, 2}},
	} {
		traits.Append = test.origin
		request := m.request(reflect.ValueOf(EchoArgs{Term: 3, PrevLogIndex: int(test.sent.Index), PrevLogTerm: int(test.sent.Term)}))
		if request["prevLogIndex"] != test.expected.Index || request["prevLogTerm"] != test.expected.Term {
			t.Errorf("%v: got %v", test, request)
		}
	}
}

func TestTheStartOfTheLogIsFoundDespiteDummyAndNoOpEntries(t *testing.T) {
	_, m := echoingServer(t, nil)
	for name, args := range map[string]EchoArgs{
		"usual":       {Term: 1, Entries: []Entry{{learnerCommand, 1}}},
		"dummy sent":  {Term: 1, PrevLogIndex: -1, PrevLogTerm: -1, Entries: []Entry{{nil, 0}, {learnerCommand, 1}}},
		"no-op sent":  {Term: 1, Entries: []Entry{{nil, 1}}},
		"third entry": {Term: 1, PrevLogIndex: 2, PrevLogTerm: 1, Entries: []Entry{{learnerCommand, 1}}},
		"after no-op": {Term: 1, PrevLogIndex: 1, PrevLogTerm: 1, Entries: []Entry{{learnerCommand, 1}}},
	} {
		if got, isFound := (request{m, reflect.ValueOf(args), 1}).origin(); !isFound || got != (position{}) {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestAPlaceholderEntryStandsForNoEntries(t *testing.T) {
	s, m := echoingServer(t, nil)
	dummy := EchoArgs{Term: 1, PrevLogIndex: -1, Entries: []Entry{{nil, 0}}}
	heartbeat := EchoArgs{Term: 1, Entries: []Entry{{-1, -1}}}
	l := &learner{Server: s, requests: []request{{m, reflect.ValueOf(heartbeat), 1}, {m, reflect.ValueOf(dummy), 1}}}
	l.learnPlaceholder()
	sent := m.request(reflect.ValueOf(heartbeat))
	if entries := sent["entries"].([]line); len(entries) > 0 {
		t.Errorf("got %v", entries)
	}
	if got := m.read(fieldsOfLine(textOfLine(sent)), 0, 1).Interface(); !reflect.DeepEqual(got, heartbeat) {
		t.Errorf("got %+v", got)
	}
}

func TestTheCommitIndexMayBeNumberedDifferentlyFromTheEntries(t *testing.T) {
	_, m := echoingServer(t, nil)
	for _, test := range []struct{ origin, initial, afterOne int }{{0, 0, 1}, {0, -1, 1}, {-1, -1, 0}, {-1, 0, 1}, {1, 0, 1}} {
		traits.Append = position{Index: int64(test.origin)}
		traits.CommitOffset = request{m, reflect.ValueOf(EchoArgs{LeaderCommit: test.initial}), 1}.commitOffset(traits.Append)
		if sent := m.request(reflect.ValueOf(EchoArgs{LeaderCommit: test.afterOne})); sent["leaderCommit"] != int64(1) {
			t.Errorf("%v: got %v", test, sent)
		}
	}
}

func TestSnapshotsAreNotReadIfTheirNumberingIsInDoubt(t *testing.T) {
	withState(t, nil, Traits{Append: position{-1, -1}})
	if problems := readMethods(reflect.TypeOf(nesting{}))["InstallSnapshot"].whyNotRead(); len(problems) != 1 {
		t.Errorf("got %v", problems)
	}
}
