//go:build seeded

// Package seeded makes math/rand, math/rand/v2 and the order of maps follow the lab's seed. Go has no API for that,
// so it sets private variables, which needs -ldflags=-checklinkname=0. If a later Go no longer has one of them, the
// node still builds, and the lab reports that its runs differ.
package seeded

import (
	"math"
	oldrand "math/rand"
	"math/rand/v2"
	"runtime"
	"sync/atomic"
	"unsafe"

	_ "my-node/plumbing/seeded/hashkey"
)

//go:linkname globalRand math/rand/v2.globalRand
var globalRand *rand.Rand

//go:linkname oldGlobalRand math/rand.globalRandGenerator
var oldGlobalRand atomic.Pointer[oldrand.Rand]

//go:linkname runtimeRand runtime.rand
func runtimeRand() uint64

//go:linkname currentThread runtime.getm
func currentThread() unsafe.Pointer

// generator has the layout of the runtime's chacha8rand.State. Each thread has one, from which maps take their seed
// and the start of each loop.
type generator struct {
	buffer    [32]uint64
	_         [4]uint64
	next, end uint32
}

const threadBytesMax = 4096

var (
	forMaps   *generator
	mapOrders *rand.PCG
)

// Start must be called during initialization, by the goroutine that will run Raft.
func Start(seed uint64) {
	runtime.LockOSThread()
	globalRand = rand.New(rand.NewPCG(seed, 0))
	oldGlobalRand.Store(oldrand.New(oldrand.NewSource(int64(seed))))
	forMaps, mapOrders = findGenerator(), rand.NewPCG(seed, 1)
	ShuffleMaps()
}

// ShuffleMaps chooses the order of maps until the next call. The generator then repeats one number, so it does not
// matter how many the runtime, a print or the tracer take from it.
func ShuffleMaps() {
	number := mapOrders.Uint64()
	for at := range forMaps.buffer {
		forMaps.buffer[at] = number
	}
	forMaps.next, forMaps.end = 0, math.MaxUint32
}

// findGenerator recognizes the generator by its latest number, because its offset depends on the system.
func findGenerator() *generator {
	latest := runtimeRand()
	for offset := 0; offset < threadBytesMax; offset += 8 {
		g := (*generator)(unsafe.Add(currentThread(), offset))
		if g.next >= 1 && g.next <= g.end && g.end <= 32 && g.buffer[g.next-1] == latest {
			return g
		}
	}
	return &generator{}
}
