package raft

// This file stands for a student's code. A comment names each line at which a test must fail.

import (
	"encoding/gob"
	"fmt"
	"io"
	"sync"
	"time"

	"../labrpc"
)

type flag struct {
	mu    sync.Mutex
	isSet bool
}

func (f *flag) get() bool {
	f.mu.Lock() // LocksTwice
	defer f.mu.Unlock()
	return f.isSet
}

func (f *flag) awaitInLoop() {
	for !f.get() {
	}
}

func (f *flag) awaitInGoroutines(done chan bool) {
	if f.get() {
		close(done)
	} else {
		go f.awaitInGoroutines(done)
	}
}

func loop() {
	for { // Loops
	}
}

func count(end, step int) {
	for i := 0; i < end; i++ { // Counts
		i += step - 1
	}
}

func flood(peer *labrpc.ClientEnd) {
	for {
		peer.Call("Raft.RequestVote", nil, nil) // Floods
	}
}

func leak() {
	for {
		go func() { time.Sleep(time.Hour) }() // Leaks
	}
}

func encode() {
	for {
		gob.NewEncoder(io.Discard).Encode(make([]byte, 1000)) // Encodes
	}
}

func chatter() {
	for {
		fmt.Print("without a line break") // Prints
	}
}
