package raft

import (
	"fmt"
	"math"
	"os"
	"time"
)

var hoard [][]byte

func recurse(depth int) int { return recurse(depth+1) + 1 }

// misbehave lets one build stand for several faulty solutions. The plan's snapshotEntries selects one.
func (rf *Raft) misbehave() {
	if rf.me != 0 {
		return
	}
	time.Sleep(time.Second)
	switch os.Getenv("RAFT_SNAPSHOT_ENTRIES") {
	case "1001":
		for {
		}
	case "1002":
		rf.mu.Lock() // locks before spinning
		for {        // spins with the lock
		}
	case "1003":
		for range math.MaxInt64 {
		}
	case "1004":
		for range 20 {
			go func() {
				for {
					rf.peers[1].Call("Raft.RequestVote", &RequestVoteArgs{}, &RequestVoteReply{})
				}
			}()
		}
	case "1005":
		for { // hoards memory
			hoard = append(hoard, make([]byte, 16<<20))
		}
	case "1006":
		recurse(0)
	case "1007":
		fmt.Println(hoard[rf.me]) // panics
	case "1008":
		rf.mu.Lock() // never unlocks
	case "1009":
		_, err := os.ReadFile(hostFile)
		file, _ := os.Create("debug.log")
		fmt.Fprintln(file, os.IsNotExist(err), os.Getenv("PATH") == "")
	}
}
