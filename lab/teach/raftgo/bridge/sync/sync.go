// Package sync replaces the standard package in a student's files. Its locks record who holds them, so that
// a deadlock can be explained. Like package schedule, it needs one thread without preemption.
//
// Code that needs the standard types themselves is built without this package (lab/teach/raftgo/build-wasm.ts).
package sync

import (
	standard "sync"

	"bridge/schedule"
)

type (
	Cond      = standard.Cond
	Locker    = standard.Locker
	Map       = standard.Map
	Once      = standard.Once
	Pool      = standard.Pool
	WaitGroup = standard.WaitGroup
)

func NewCond(l Locker) *Cond { return standard.NewCond(l) }

func OnceFunc(f func()) func() { return standard.OnceFunc(f) }

// A Hold describes the latest acquisition of a lock.
type Hold struct {
	Site      int // 0 if the lock was not taken by a statement of the student's, as at the end of Cond.Wait
	Since     int64
	Goroutine int // 0 unless CurrentGoroutine is set
	waiters   int
}

// CurrentGoroutine returns the ID of the calling goroutine. It is nil by default, because that is slow.
var CurrentGoroutine func() int

// Contended lists the locks for which a goroutine is waiting.
var Contended []*Hold

// await calls lock, which blocks.
func (h *Hold) await(lock func()) {
	if h.waiters++; h.waiters == 1 {
		Contended = append(Contended, h)
	}
	lock()
	if h.waiters--; h.waiters > 0 {
		return
	}
	for i, other := range Contended {
		if other == h {
			Contended = append(Contended[:i], Contended[i+1:]...)
			return
		}
	}
}

func (h *Hold) acquire(try func() bool, lock func()) {
	site := schedule.LockSite
	schedule.LockSite = 0
	if !try() {
		h.await(lock)
	}
	h.record(site)
}

func (h *Hold) record(site int) bool {
	schedule.Counters.Locks++
	h.Site, h.Since = site, schedule.Now()
	if CurrentGoroutine != nil {
		h.Goroutine = CurrentGoroutine()
	}
	return true
}

type Mutex struct {
	inner standard.Mutex
	hold  Hold
}

func (m *Mutex) Lock()         { m.hold.acquire(m.inner.TryLock, m.inner.Lock) }
func (m *Mutex) TryLock() bool { return m.inner.TryLock() && m.hold.record(0) }
func (m *Mutex) Unlock()       { schedule.Counters.Unlocks++; m.inner.Unlock() }

type RWMutex struct {
	inner standard.RWMutex
	hold  Hold
}

func (m *RWMutex) Lock()           { m.hold.acquire(m.inner.TryLock, m.inner.Lock) }
func (m *RWMutex) TryLock() bool   { return m.inner.TryLock() && m.hold.record(0) }
func (m *RWMutex) Unlock()         { schedule.Counters.Unlocks++; m.inner.Unlock() }
func (m *RWMutex) RLock()          { m.hold.acquire(m.inner.TryRLock, m.inner.RLock) }
func (m *RWMutex) TryRLock() bool  { return m.inner.TryRLock() && m.hold.record(0) }
func (m *RWMutex) RUnlock()        { schedule.Counters.Unlocks++; m.inner.RUnlock() }
func (m *RWMutex) RLocker() Locker { return m.inner.RLocker() }
