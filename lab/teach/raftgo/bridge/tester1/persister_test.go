package tester

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTheLastWholeSaveSurvives(t *testing.T) {
	folder := t.TempDir()
	os.Setenv("RAFT_DATA", folder)
	defer os.Unsetenv("RAFT_DATA")
	first := MakePersister()
	if state := first.ReadRaftState(); state == nil || len(state) > 0 {
		t.Errorf("a new persister has the state %v", state)
	}
	first.Save([]byte("one"), []byte("snapshot"))
	first.SaveRaftState([]byte("two"))
	expect := func(state, snapshot string) {
		t.Helper()
		p := MakePersister()
		if string(p.ReadRaftState()) != state || string(p.ReadSnapshot()) != snapshot {
			t.Errorf("got %q and %q, expected %q and %q", p.ReadRaftState(), p.ReadSnapshot(), state, snapshot)
		}
	}
	expect("two", "snapshot")
	// Simulate a power cut during the second save.
	if err := os.Truncate(filepath.Join(folder, "raft-0"), headBytes+1); err != nil {
		t.Fatal(err)
	}
	expect("one", "snapshot")
}
