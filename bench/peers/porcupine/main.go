// Command porcupine checks a history with Porcupine. The models partition the history by key and hash their
// states.
package main

import (
	"bufio"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
	"raft-lab/bench/peers/porcupine/peer"
)

// input is one line of the history file. A line has these space-separated integers: process, key, kind, a, b,
// known (1 if the outcome is known, else 0), call, return, and an optional list, such as the elements read.
// objects.go defines kind, a, b and the list for each object.
//
// An operation with an unknown outcome gets a return time after all other events, so that Porcupine can
// linearize it last, where it affects no response. If it cannot take effect, its step leaves the state
// unchanged.
type input struct {
	key, kind, a, b int
	known           bool
	list            string
	// The same list as numbers, for the objects that need them.
	numbers []int
}

const numbersInLine = 8

func main() {
	peer.Main(func(name string, file *os.File) (porcupine.Model, []porcupine.Operation) {
		model, found := objects[name]
		if !found {
			peer.Check(fmt.Errorf("OBJECT is one of %s", strings.Join(slices.Sorted(maps.Keys(objects)), ", ")))
		}
		return model, read(file)
	})
}

func read(file *os.File) []porcupine.Operation {
	history := []porcupine.Operation{}
	unknown := []int{}
	last := int64(0)
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		fields := strings.Fields(lines.Text())
		if len(fields) < numbersInLine {
			peer.Check(fmt.Errorf("%s: a line has %d numbers instead of %d", file.Name(), len(fields), numbersInLine))
		}
		n := make([]int, len(fields))
		for i, field := range fields {
			n[i] = peer.Number(field)
		}
		op := porcupine.Operation{
			ClientId: n[0],
			Input:    input{n[1], n[2], n[3], n[4], n[5] == 1, strings.Join(fields[numbersInLine:], " "), slices.Clone(n[numbersInLine:])},
			Call:     int64(n[6]),
			Return:   int64(n[7]),
		}
		if n[5] == 0 {
			unknown = append(unknown, len(history))
		}
		last = max(last, op.Call, op.Return)
		history = append(history, op)
	}
	peer.Check(lines.Err())
	for offset, index := range unknown {
		history[index].Return = last + 1 + int64(offset)
	}
	return history
}

// partition splits the history by key. Keys are numbered from 0, in the order in which they first occur.
func partition(history []porcupine.Operation) [][]porcupine.Operation {
	parts := [][]porcupine.Operation{}
	for _, op := range history {
		key := op.Input.(input).key
		for len(parts) <= key {
			parts = append(parts, nil)
		}
		parts[key] = append(parts[key], op)
	}
	return parts
}
