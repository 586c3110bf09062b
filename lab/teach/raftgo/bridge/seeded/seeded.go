//go:build linux || darwin
// +build linux darwin

// Package seeded is added to the course's own tests when the lab runs them in virtual time. It seeds their
// random numbers, stalls their goroutines, collects their garbage, and limits their work.
package seeded

import (
	crand "crypto/rand"
	"math/rand"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"bridge/schedule"
)

const (
	tick = 100 * time.Millisecond
	// garbageBytes is how much the heap must grow before it is collected.
	garbageBytes = 8 << 20
	// A goroutine stalls at one in stallOdds of the places where it can. The stalls are short, because the
	// course's tests assume a machine that keeps up.
	stallOdds = 20
	stallMax  = 2 * time.Millisecond
	// roundTrip is how long an RPC takes in a later lab.
	roundTrip = 5 * time.Millisecond
)

var hasStalls = number("RAFT_LAB_STALLS") == 1

func init() {
	seed := number("RAFT_LAB_SEED")
	rand.Seed(int64(seed))
	crand.Reader = rand.New(rand.NewSource(^int64(seed)))
	schedule.Draw = func(int) time.Duration { return step() }
	if hasStalls {
		stalls := rand.New(rand.NewSource(rand.Int63()))
		schedule.Draw = func(int) time.Duration {
			if wait := step(); wait > 0 || kills > 0 || stalls.Intn(stallOdds) > 0 {
				return wait
			}
			return time.Duration(stalls.Int63n(int64(stallMax)))
		}
	}
	schedule.OnIteration, *onEncode, *onWrite = iterate, encode, printed.add
	minutes, began := number("RAFT_LAB_MINUTES"), time.Now()
	// The first collection starts the collector's goroutines. Starting a goroutine advances the clock, so
	// this must not happen at a moment that depends on the amount of garbage.
	runtime.GC()
	perTick, total := number("RAFT_LAB_TICK_CPU_SECONDS"), number("RAFT_LAB_CPU_SECONDS")
	allowCPU(perTick, total)
	go func() {
		var stats runtime.MemStats
		for live := uint64(0); ; {
			time.Sleep(tick)
			// After Gosched, no other goroutine can run, so a collection cannot change the order of
			// goroutines. Added prints therefore change nothing, although they create garbage.
			runtime.Gosched()
			if time.Since(began) > time.Duration(minutes)*time.Minute {
				fail(describeHang(minutes))
			}
			burst.used = 0
			allowCPU(perTick, total)
			if runtime.ReadMemStats(&stats); stats.HeapAlloc > 2*live+garbageBytes {
				runtime.GC()
				runtime.ReadMemStats(&stats)
				live = stats.HeapAlloc
			}
		}
	}()
}

// kills is the number of goroutines in BeforeKill.
var kills int

// BeforeKill is called at the start of the student's Kill, and waits until no goroutine is stalled. The tester
// of 2025 reports "apply out of order" if a killed Raft still sends on applyCh after its successor has
// started. No Raft can rule that out, so a stall must not cause it.
func BeforeKill() {
	if hasStalls {
		kills++
		time.Sleep(2 * stallMax)
		kills--
	}
}

// AfterCall delays the response to an RPC. The tests of a service let clients send requests for some seconds, and
// those would never pass if a request took no virtual time.
func AfterCall() { time.Sleep(roundTrip) }

// allowCPU lets the process use `more` seconds of CPU time from now on, and `total` seconds in all. Then the
// kernel sends SIGXCPU, on which the edited runtime prints the running goroutine and exits.
func allowCPU(more, total uint64) {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return
	}
	limit := uint64(usage.Utime.Sec+usage.Stime.Sec) + 1 + more
	if limit > total {
		limit = total
	}
	setLimit(syscall.RLIMIT_CPU, limit, total+more)
}

// setLimit lowers a resource limit. If the user's own hard limit is lower, that one stays.
func setLimit(resource int, soft, hard uint64) {
	var limit syscall.Rlimit
	if syscall.Getrlimit(resource, &limit) == nil && limit.Max < hard {
		hard = limit.Max
	}
	if soft > hard {
		soft = hard
	}
	_ = syscall.Setrlimit(resource, &syscall.Rlimit{Cur: soft, Max: hard})
}

func number(variable string) uint64 {
	value, err := strconv.ParseUint(os.Getenv(variable), 10, 64)
	if err != nil {
		panic("the lab did not set " + variable)
	}
	return value
}
