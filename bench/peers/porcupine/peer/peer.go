// Package peer measures Porcupine at its best: not verbose, in as many rounds as half a second has room for, of which the best counts.
// A program that uses it is called with OBJECT SECONDS MEGABYTES FILE, and answers with a line of JSON.
package peer

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/anishathalye/porcupine"
)

const enoughRounds = 500 * time.Millisecond

// The time between two looks at the limits.
const looksApart = 50 * time.Millisecond

// Times are in milliseconds: of the first check, and of the fastest.
type answer struct {
	Verdict string  `json:"verdict"`
	Ms      float64 `json:"ms"`
	MsCold  float64 `json:"msCold"`
	RssMb   float64 `json:"rssMb"`
	Reason  string  `json:"reason,omitempty"`
}

var verdicts = map[bool]string{true: "linearizable", false: "illegal"}

// Main is the whole program. A check that takes more time or memory than allowed is undecided.
func Main(read func(object string, file *os.File) (porcupine.Model, []porcupine.Operation)) {
	if len(os.Args) != 5 {
		Check(fmt.Errorf("usage: %s OBJECT SECONDS MEGABYTES FILE", os.Args[0]))
	}
	seconds, megabytes := Number(os.Args[2]), Number(os.Args[3])
	file, err := os.Open(os.Args[4])
	Check(err)
	model, history := read(os.Args[1], file)
	go watch(seconds, megabytes)
	var result answer
	for begun := time.Now(); result.Verdict == "" || time.Since(begun) < enoughRounds; {
		runtime.GC()
		start := time.Now()
		roundStart.Store(&start)
		isLegal := porcupine.CheckOperations(model, history)
		ms := msSince(start)
		roundStart.Store(nil)
		if result.Verdict == "" {
			result = answer{verdicts[isLegal], ms, ms, peakMb(), ""}
		}
		result.Ms = min(result.Ms, ms)
	}
	end(result)
}

var roundStart atomic.Pointer[time.Time]

// Porcupine has no limit on memory, and looks at the clock only between two steps, of which one may take minutes.
func watch(seconds, megabytes int) {
	for range time.Tick(looksApart) {
		start := roundStart.Load()
		if start == nil {
			continue
		}
		ms, held := msSince(*start), peakMb()
		if held > float64(megabytes) {
			end(answer{"undecided", ms, ms, held, fmt.Sprintf("held %d MB", megabytes)})
		}
		if ms > float64(seconds*1000) {
			end(answer{"undecided", ms, ms, held, fmt.Sprintf("took %d s", seconds)})
		}
	}
}

// Never unlocked: only one of the check and its watcher may answer.
var answering sync.Mutex

func end(result answer) {
	answering.Lock()
	Check(json.NewEncoder(os.Stdout).Encode(result))
	os.Exit(0)
}

// Number reads a whole number.
func Number(text string) int {
	number, err := strconv.Atoi(text)
	Check(err)
	return number
}

// Check ends the program if it was called in a way it does not know, or cannot read its file.
func Check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(64)
	}
}

// The most memory that this process has held.
func peakMb() float64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return float64(usage.Maxrss) / 1024
}

func msSince(start time.Time) float64 {
	return float64(time.Since(start).Microseconds()) / 1000
}
