package raft

type Persister struct {
	state, snapshot []byte
}

func (p *Persister) ReadRaftState() []byte { return p.state }
func (p *Persister) ReadSnapshot() []byte  { return p.snapshot }
func (p *Persister) RaftStateSize() int    { return len(p.state) }
func (p *Persister) SaveStateAndSnapshot(state []byte, snapshot []byte) {
	p.state, p.snapshot = state, snapshot
}
