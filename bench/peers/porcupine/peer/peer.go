// Package peer measures Porcupine in its fastest mode (not verbose). It repeats the check for half a second
// and reports the fastest round. A program that uses it takes the arguments OBJECT SECONDS MEGABYTES FILE,
// and prints one line of JSON.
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

// The interval between checks of the time and memory limits.
const watchInterval = 50 * time.Millisecond

// measurement is the printed result. Ms is the time of the fastest check and MsCold that of the first, both
// in milliseconds.
type measurement struct {
	Verdict string  `json:"verdict"`
	Ms      float64 `json:"ms"`
	MsCold  float64 `json:"msCold"`
	RssMb   float64 `json:"rssMb"`
	Reason  string  `json:"reason,omitempty"`
}

var verdicts = map[bool]string{true: "linearizable", false: "illegal"}

// Main runs the benchmark. A check that exceeds the time or memory limit is undecided.
func Main(read func(object string, file *os.File) (porcupine.Model, []porcupine.Operation)) {
	if len(os.Args) != 5 {
		Check(fmt.Errorf("usage: %s OBJECT SECONDS MEGABYTES FILE", os.Args[0]))
	}
	seconds, megabytes := Number(os.Args[2]), Number(os.Args[3])
	file, err := os.Open(os.Args[4])
	Check(err)
	model, history := read(os.Args[1], file)
	go watch(seconds, megabytes)
	var result measurement
	for begun := time.Now(); result.Verdict == "" || time.Since(begun) < enoughRounds; {
		runtime.GC()
		start := time.Now()
		roundStart.Store(&start)
		isLegal := porcupine.CheckOperations(model, history)
		ms := msSince(start)
		roundStart.Store(nil)
		if result.Verdict == "" {
			result = measurement{verdicts[isLegal], ms, ms, peakMb(), ""}
		}
		result.Ms = min(result.Ms, ms)
	}
	end(result)
}

var roundStart atomic.Pointer[time.Time]

// watch enforces the limits. Porcupine has no memory limit, and checks its timeout only between steps, which
// may take minutes.
func watch(seconds, megabytes int) {
	for range time.Tick(watchInterval) {
		start := roundStart.Load()
		if start == nil {
			continue
		}
		ms, held := msSince(*start), peakMb()
		if held > float64(megabytes) {
			end(measurement{"undecided", ms, ms, held, fmt.Sprintf("held %d MB", megabytes)})
		}
		if ms > float64(seconds*1000) {
			end(measurement{"undecided", ms, ms, held, fmt.Sprintf("took %d s", seconds)})
		}
	}
}

// printing is locked before the result is printed and never unlocked, so that Main and watch cannot both
// print one.
var printing sync.Mutex

func end(result measurement) {
	printing.Lock()
	Check(json.NewEncoder(os.Stdout).Encode(result))
	os.Exit(0)
}

// Number parses an integer, and exits if it is invalid.
func Number(text string) int {
	number, err := strconv.Atoi(text)
	Check(err)
	return number
}

// Check exits with code 64 on an error, such as invalid arguments or an unreadable file.
func Check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(64)
	}
}

// peakMb returns the peak resident memory of this process.
func peakMb() float64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return float64(usage.Maxrss) / 1024
}

func msSince(start time.Time) float64 {
	return float64(time.Since(start).Microseconds()) / 1000
}
