package tester

import "testing"

func TestAnAddedMethodSavesOnlyWhatItChanges(t *testing.T) {
	p := MakePersister()
	p.Forget()
	p.Save([]byte("old"), []byte("old"))
	ps, save := p.raftLabEdit()
	ps.snapshot = []byte("edited")
	p.SaveRaftState([]byte("concurrent"))
	save()
	if got := string(p.ReadRaftState()) + " " + string(p.ReadSnapshot()); got != "concurrent edited" {
		t.Errorf("got %s", got)
	}
}
