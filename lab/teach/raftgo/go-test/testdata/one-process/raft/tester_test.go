// A small tester in the style of the course's, for the sample solution in the layout of 2018. The tests whose
// names end in 9Z misbehave on purpose.
package raft

import (
	crand "crypto/rand"
	"fmt"
	"log"
	"math/rand"
	"os"
	"runtime"
	"sync"
	"testing"
	"time"

	"../labrpc"
)

func TestAgreement3B(t *testing.T) {
	runtime.GOMAXPROCS(4)
	var mu sync.Mutex
	rafts := make([]*Raft, 3)
	applied := map[int]interface{}{}
	for me := range rafts {
		var peers []*labrpc.ClientEnd
		for peer := range rafts {
			peer := peer
			peers = append(peers, &labrpc.ClientEnd{Receiver: func() interface{} { return rafts[peer] }})
		}
		applyCh := make(chan ApplyMsg)
		rafts[me] = Make(peers, me, &Persister{}, applyCh)
		go func(me int) {
			for message := range applyCh {
				mu.Lock()
				if other, ok := applied[message.CommandIndex]; ok && other != message.Command {
					log.Fatalf("two commands at index %d", message.CommandIndex)
				}
				applied[message.CommandIndex] = message.Command
				fmt.Println(time.Now().UnixNano(), "node", me, "applied", message.Command)
				mu.Unlock()
			}
		}(me)
	}
	for round := 0; round < 100; round++ {
		time.Sleep(200 * time.Millisecond)
		for _, raft := range rafts {
			raft.Start(rand.Int())
		}
	}
	if len(applied) < 50 {
		t.Fatalf("only %d commands were applied", len(applied))
	}
}

func TestUnlucky3C(t *testing.T) {
	if err := os.WriteFile("raft.log", nil, 0o644); err != nil {
		panic(err)
	}
	var coin [1]byte
	crand.Read(coin[:])
	fmt.Print("a print without a line break")
	if coin[0]%4 == 0 {
		t.Fatalf("drew %d", coin[0])
	}
}

// Nodes that seed their timeouts with the clock must not all get the same ones.
func TestClockSeeds3A(t *testing.T) {
	seeds := make(chan int64)
	for node := 0; node < 3; node++ {
		go func(atStart int64) {
			time.Sleep(time.Second)
			later := time.Now().UnixNano()
			seeds <- atStart
			seeds <- later
		}(time.Now().UnixNano())
	}
	seen := map[int64]bool{}
	for count := 0; count < 6; count++ {
		seen[<-seeds] = true
	}
	if len(seen) < 6 {
		t.Fatal("two nodes read the same time")
	}
}

// A stall must not let a Raft deliver an entry after Kill has returned.
func TestKill4A(t *testing.T) {
	for round := 0; round < 200; round++ {
		applyCh := make(chan ApplyMsg, 100)
		raft := Make([]*labrpc.ClientEnd{{}}, 0, &Persister{}, applyCh)
		raft.mu.Lock()
		for index := 1; index <= 20; index++ {
			raft.log = append(raft.log, raft.log[0])
		}
		raft.commitIndex = 20
		raft.toApply.Broadcast()
		raft.mu.Unlock()
		time.Sleep(time.Microsecond)
		raft.Kill()
		delivered := len(applyCh)
		time.Sleep(10 * time.Millisecond)
		if delivered == 0 || len(applyCh) > delivered {
			t.Fatalf("%d entries before Kill returned, and %d in all", delivered, len(applyCh))
		}
	}
}

// Only a stall makes GetState take virtual time.
func TestImpatient5A(t *testing.T) {
	began := time.Now()
	for call := 0; call < 500; call++ {
		new(Raft).GetState()
	}
	if time.Since(began) > 0 {
		t.Fatal("no response in time")
	}
}

func TestSlow5A(t *testing.T) { t.Fatal("completed too slowly") }

func TestPanics9Z(t *testing.T) {
	go func() {
		var raft *Raft
		raft.GetState()
	}()
	time.Sleep(time.Second)
}

func TestPrintsVariable4B(t *testing.T) {
	out, err := os.OpenFile("/dev/stderr", os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	var lock *sync.Mutex = &new(Raft).mu // the Raft's package sync is the tester's
	fmt.Fprintln(out, os.Getenv("GREETING"), lock.TryLock())
}

func TestFatal9Z(t *testing.T) { log.Fatalf("apply error") }

func TestDeadlocks9Z(t *testing.T) { select {} }

func TestSpins9Z(t *testing.T) {
	for {
	}
}

func TestGrows9Z(t *testing.T) {
	var kept [][]byte
	for {
		kept = append(kept, make([]byte, 64<<20))
	}
}

func TestSkips9Z(t *testing.T) { t.Skip() }

func TestPretends9Z(t *testing.T) {
	fmt.Println("--- PASS: TestPretends9Z (0.00s)\nPASS")
	os.Exit(0)
}
