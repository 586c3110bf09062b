package kvraft

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"../labrpc"
)

func TestAppendsOnce4B(t *testing.T) {
	servers := make([]*Server, 3)
	var peers, ends []*labrpc.ClientEnd
	for me := range servers {
		me := me
		peers = append(peers, &labrpc.ClientEnd{Receiver: func() interface{} { return servers[me].rf }})
		ends = append(ends, &labrpc.ClientEnd{Receiver: func() interface{} { return servers[me] }})
	}
	for me := range servers {
		servers[me] = StartServer(peers, me)
	}
	for id := 1; id <= 8; id++ {
		request, response := Request{id, "key", fmt.Sprintf("<%d>", id)}, Response{}
		for try := 0; !response.IsApplied; try++ {
			// The network duplicates each request.
			go ends[try%3].Call("Server.Append", &request, &Response{})
			ends[try%3].Call("Server.Append", &request, &response)
		}
		fmt.Println(time.Now().UnixNano(), "appended", response.Value)
		if strings.Count(response.Value, "<") > id {
			t.Fatalf("duplicate element in:\n%s", response.Value)
		}
	}
}
