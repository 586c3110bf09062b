package raft

import (
	"bytes"
	"encoding/gob"
	"math"
	"testing"
	"time"

	"../labrpc"
)

func setSoon() *flag {
	f := new(flag)
	time.AfterFunc(5*time.Second, func() { f.isSet = true })
	return f
}

func TestBusyWaits(t *testing.T) {
	setSoon().awaitInLoop()
	done := make(chan bool)
	setSoon().awaitInGoroutines(done)
	<-done
}

func TestComputes(t *testing.T) {
	began := time.Now()
	if count(100000, 1); time.Since(began) > time.Millisecond {
		t.Fatal("counting took too long")
	}
}

// Gob encodes a pointer like its target, but only an int takes the lab's shortcut.
func TestEncodesInts(t *testing.T) {
	for _, number := range []int{0, -1, 63, 64, 1 << 20, math.MaxInt, math.MinInt} {
		var short, usual bytes.Buffer
		gob.NewEncoder(&short).Encode([]interface{}{number, nil, "a"})
		gob.NewEncoder(&usual).Encode([]interface{}{&number, nil, "a"})
		if short.Len() == 0 || short.String() != usual.String() {
			t.Fatalf("%x instead of %x", short.Bytes(), usual.Bytes())
		}
	}
}

func TestLocksTwice(t *testing.T) {
	f := new(flag)
	f.mu.Lock()
	f.get()
}

func TestLoops(t *testing.T)   { loop() }
func TestCounts(t *testing.T)  { count(1, 0) }
func TestFloods(t *testing.T)  { flood(&labrpc.ClientEnd{Receiver: func() interface{} { return nil }}) }
func TestLeaks(t *testing.T)   { leak() }
func TestEncodes(t *testing.T) { encode() }
func TestPrints(t *testing.T)  { chatter() }
