package tester

import (
	"fmt"

	"bridge/labrpc"
)

// The names of the course's tester that a key-value service uses, besides the Persister.
type (
	Tgid       int
	IService   interface{ Kill() }
	TesterClnt struct{}
	Clnt       struct{ ends map[string]*labrpc.ClientEnd }
)

const GRP0 = 0

var (
	MaxRaftState        int
	UseRaftStateMachine bool
)

func ServerName(group Tgid, number int) string { return fmt.Sprintf("server-%d-%d", group, number) }

// RaftLabClnt returns the arguments of MakeClerk.
func RaftLabClnt(ends []*labrpc.ClientEnd) (*Clnt, []string) {
	clnt, names := &Clnt{map[string]*labrpc.ClientEnd{}}, make([]string, len(ends))
	for number, end := range ends {
		names[number] = ServerName(GRP0, number)
		clnt.ends[names[number]] = end
	}
	return clnt, names
}

// Call fails for a name that no server has.
func (c *Clnt) Call(server, method string, args, reply interface{}) bool {
	if c.ends[server] == nil {
		c.ends[server] = labrpc.NewFakeEnd(0, nil)
	}
	return c.ends[server].Call(method, args, reply)
}
