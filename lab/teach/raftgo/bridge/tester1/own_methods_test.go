package tester

import "testing"

func TestAStudentsMethodLosesNoConcurrentSave(t *testing.T) {
	p := MakePersister()
	p.Forget()
	p.Save([]byte("old"), []byte("old"))
	ps, save := p.raftLabEdit()
	ps.snapshot = []byte("edited")
	done := make(chan bool)
	go func() {
		p.SaveRaftState([]byte("concurrent"))
		close(done)
	}()
	save()
	<-done
	if got := string(p.ReadRaftState()) + " " + string(p.ReadSnapshot()); got != "concurrent edited" {
		t.Errorf("got %s", got)
	}
}
