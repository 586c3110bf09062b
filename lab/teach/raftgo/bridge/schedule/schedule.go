// Package schedule has the functions that lab/teach/raftgo/instrument.ts inserts into a student's code. A site is a
// place where one of them is called. Sites are numbered from 1.
//
// The program must run on one thread without preemption, because nothing here takes a lock.
package schedule

import "time"

var (
	// Draw returns how long the goroutine that has reached a site must wait. If it is nil, none waits.
	// A negative time stands for Hold.
	Draw func(site int) time.Duration
	// OnSend is called just before the student's code sends on a channel, unless it is nil.
	OnSend func(channel interface{})
	// OnIteration is called in each iteration of every loop, but only in the course's tests.
	OnIteration = func() {}
	// Now returns the time in nanoseconds.
	Now = func() int64 { return time.Now().UnixNano() }
	// LockSite is the site of the call of Lock that is about to begin. The lock resets it to 0.
	LockSite int
)

// Counters is read by the simulator, directly from the module's memory.
var Counters struct {
	LastSite uint32
	Locks    uint32         // how often a lock was taken
	Unlocks  uint32         // and released
	Blocks   [blocks]uint32 // how often each block ran
}

// Point may hold the goroutine for a while, as a busy machine can at any statement.
func Point(site int) {
	if Draw != nil {
		if stall := Draw(site); stall > 0 {
			time.Sleep(stall)
		} else if stall < 0 {
			Hold()
		}
	}
	Counters.LastSite = uint32(site)
}

// BeforeLock is the Point before a call of Lock or RLock.
func BeforeLock(site int) {
	Point(site)
	LockSite = site
}

// BeforeSend is the Point before a send statement.
func BeforeSend(site int, channel interface{}) {
	Point(site)
	if OnSend != nil {
		OnSend(channel)
	}
}

// Virtual time passes only while all goroutines are blocked, so a loop that polls without blocking would stop
// the clock. Such a loop is made to sleep, which a real scheduler may also do to it.
const (
	nap = 5 * time.Millisecond
	// An iteration that takes this long has blocked.
	blockedFor = int64(200 * time.Microsecond)
	// A loop sleeps after this many iterations without blocking.
	iterationsPerNap = 2000
	// After this many naps in a row, a loop counts as busy for good, and gets fewer iterations between naps.
	napsUntilBusy        = 10
	busyIterationsPerNap = 4
)

var loops [sites + 1]struct {
	lastAt           int64
	iterations, naps int
}

// EnterLoop is called before a for statement without a range clause.
func EnterLoop(site int) {
	loop := &loops[site]
	loop.iterations = 0
	if loop.naps < napsUntilBusy {
		loop.naps = 0
	}
}

// Iterate is called in each iteration of such a loop, and before each goto.
func Iterate(site int) {
	Counters.LastSite = uint32(site)
	loop, now := &loops[site], Now()
	if now-loop.lastAt >= blockedFor {
		EnterLoop(site)
	}
	loop.lastAt = now
	loop.iterations++
	if loop.iterations > iterationsPerNap || loop.naps >= napsUntilBusy && loop.iterations > busyIterationsPerNap {
		time.Sleep(nap)
		loop.lastAt, loop.iterations, loop.naps = Now(), 0, loop.naps+1
	}
}
