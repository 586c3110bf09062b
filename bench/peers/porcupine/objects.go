package main

import (
	"encoding/binary"
	"hash/maphash"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

// objects holds the Porcupine model of each object. Their states are integers, strings or short integer
// arrays, so that comparing and hashing them is cheap.
var objects = map[string]porcupine.Model{
	"register":      withIntegerState(stepRegister),
	"mutex":         withIntegerState(stepMutex),
	"queue":         withStringState(stepQueue),
	"stack":         withStringState(stepStack),
	"ownStack":      withStringState(stepStack),
	"priorityQueue": withStringState(stepPriorityQueue),
	"set":           withStringState(stepSet),
	"list":          withStringState(stepText),
	"text":          withStringState(stepText),
	"transaction":   withRowState(stepTransaction),
}

// stepRegister applies a register operation. Kind 0 is a read that returned op.a, and kind 1 writes op.a.
// Kind 2 is a compare-and-set from op.a to op.b. Kind 3 is a compare-and-set that expected op.a but found
// op.b (-1 if not reported).
func stepRegister(held int, op input) (bool, int) {
	switch op.kind {
	case 0:
		return held == op.a, held
	case 1:
		return true, op.a
	case 2:
		if held == op.a {
			return true, op.b
		}
		return !op.known, held
	default:
		if op.b == -1 {
			return held != op.a, held
		}
		return held == op.b && held != op.a, held
	}
}

// stepMutex applies an acquire (kind 0) or a release (kind 1) by the owner op.a. The state is the current
// owner, or 0 if the lock is free.
func stepMutex(holder int, op input) (bool, int) {
	if op.kind == 0 && holder == 0 {
		return true, op.a
	}
	if op.kind == 1 && holder == op.a {
		return true, 0
	}
	return !op.known, holder
}

// A list of numbers is encoded as a string with four big-endian bytes per number, so that strings sort
// numerically.
const wordSize = 4

func word(number int) string {
	var bytes [wordSize]byte
	binary.BigEndian.PutUint32(bytes[:], uint32(number))
	return string(bytes[:])
}

// stepQueue applies a queue operation. Kind 0 enqueues op.a. Kind 1 is a dequeue that returned op.a (-1 if
// the queue was empty). The state is the elements, oldest first.
func stepQueue(elements string, op input) (bool, string) {
	if op.kind == 0 {
		return true, elements + word(op.a)
	}
	if elements == "" {
		return !op.known || op.a == -1, elements
	}
	return !op.known || elements[:wordSize] == word(op.a), elements[wordSize:]
}

// stepStack applies a stack operation. Kind 0 pushes op.a. Kind 1 is a pop that returned op.a (-1 if the
// stack was empty). The state is the elements, oldest first.
func stepStack(elements string, op input) (bool, string) {
	if op.kind == 0 {
		return true, elements + word(op.a)
	}
	if elements == "" {
		return !op.known || op.a == -1, elements
	}
	top := len(elements) - wordSize
	return !op.known || elements[top:] == word(op.a), elements[:top]
}

// stepPriorityQueue applies a priority queue operation. Kind 0 inserts op.a. Kind 1 is an extraction that
// returned op.a (-1 if the queue was empty). The state is the numbers in ascending order.
func stepPriorityQueue(numbers string, op input) (bool, string) {
	if op.kind == 1 {
		return stepQueue(numbers, op)
	}
	inserted, place := word(op.a), 0
	for place < len(numbers) && numbers[place:place+wordSize] < inserted {
		place += wordSize
	}
	return true, numbers[:place] + inserted + numbers[place:]
}

// stepSet applies a set operation on the element op.a. Kind 0 adds it, and kind 1 removes it. Kind 2 is a
// membership test that returned op.b (1 or 0). The state has one byte per possible element.
func stepSet(members string, op input) (bool, string) {
	has := op.a < len(members) && members[op.a] == '1'
	switch op.kind {
	case 0:
		if has {
			return true, members
		}
		padding := strings.Repeat("0", max(0, op.a+1-len(members)))
		grown := []byte(members + padding)
		grown[op.a] = '1'
		return true, string(grown)
	case 1:
		if !has {
			return true, members
		}
		shrunk := []byte(members)
		shrunk[op.a] = '0'
		return true, strings.TrimRight(string(shrunk), "0")
	default:
		return has == (op.b == 1), members
	}
}

// stepText applies an operation on a string or list. Kind 0 replaces the content with op.a, and kind 1
// appends op.a. Kind 2 is a read that returned op.list.
func stepText(marks string, op input) (bool, string) {
	if op.kind == 2 {
		return !op.known || marks == op.list, marks
	}
	if op.kind == 0 || marks == "" {
		return true, strconv.Itoa(op.a)
	}
	return true, marks + " " + strconv.Itoa(op.a)
}

type row [5]int

// stepTransaction applies a transaction, in which each read or write is three numbers: 0 (read) or 1 (write),
// the register, and the value. Registers start at 0.
func stepTransaction(held row, op input) (bool, row) {
	for at := 0; at < len(op.numbers); at += 3 {
		register, value := op.numbers[at+1], op.numbers[at+2]
		if op.numbers[at] == 1 {
			held[register] = value
		} else if op.known && held[register] != value {
			return false, held
		}
	}
	return true, held
}

func withIntegerState(step func(state int, op input) (bool, int)) porcupine.Model {
	return objectOf(0, step, func(state int) uint64 { return uint64(state) })
}

var seed = maphash.MakeSeed()

func withStringState(step func(state string, op input) (bool, string)) porcupine.Model {
	return objectOf("", step, func(state string) uint64 { return maphash.String(seed, state) })
}

func withRowState(step func(state row, op input) (bool, row)) porcupine.Model {
	return objectOf(row{}, step, func(state row) uint64 {
		hash := uint64(0)
		for _, value := range state {
			hash = hash*1_000_003 + uint64(value)
		}
		return hash
	})
}

func objectOf[State comparable](first State, step func(State, input) (bool, State), hash func(State) uint64) porcupine.Model {
	return porcupine.Model{
		Partition: partition,
		Init:      func() interface{} { return first },
		Step: func(state, in, _ interface{}) (bool, interface{}) {
			possible, next := step(state.(State), in.(input))
			return possible, next
		},
		Equal: func(a, b interface{}) bool { return a.(State) == b.(State) },
		Hash:  func(state interface{}) uint64 { return hash(state.(State)) },
	}
}
