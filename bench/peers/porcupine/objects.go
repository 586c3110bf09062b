package main

import (
	"encoding/binary"
	"hash/maphash"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

// States are integers, strings or short rows of integers, so that they are compared and hashed at little cost.
var objects = map[string]porcupine.Model{
	"register":      integers(stepRegister),
	"mutex":         integers(stepMutex),
	"queue":         strung(stepQueue),
	"stack":         strung(stepStack),
	"ownStack":      strung(stepStack),
	"priorityQueue": strung(stepPriorityQueue),
	"set":           strung(stepSet),
	"list":          strung(stepText),
	"text":          strung(stepText),
	"transaction":   rowed(stepTransaction),
}

// Register: 0 reads a; 1 writes a; 2 swaps a for b; 3 compared with a and saw b, or -1 if it does not say.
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

// Mutex: 0 is acquired by a; 1 is released by a. 0 holds it while it is free.
func stepMutex(holder int, op input) (bool, int) {
	if op.kind == 0 && holder == 0 {
		return true, op.a
	}
	if op.kind == 1 && holder == op.a {
		return true, 0
	}
	return !op.known, holder
}

// A list of numbers is kept as a string of four bytes for each number, so that strings sort as the numbers do.
const wordSize = 4

func word(number int) string {
	var bytes [wordSize]byte
	binary.BigEndian.PutUint32(bytes[:], uint32(number))
	return string(bytes[:])
}

// Queue: 0 enqueues a; 1 dequeues a, or -1 where it was empty. The state is the elements from the oldest on.
func stepQueue(elements string, op input) (bool, string) {
	if op.kind == 0 {
		return true, elements + word(op.a)
	}
	if elements == "" {
		return !op.known || op.a == -1, elements
	}
	return !op.known || elements[:wordSize] == word(op.a), elements[wordSize:]
}

// Stack: 0 pushes a; 1 pops a, or -1 where it was empty. The state is the elements from the oldest on.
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

// Priority queue: 0 inserts a; 1 extracts a, or -1 where it was empty. The state is the numbers from the smallest on.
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

// Set: 0 adds a; 1 removes a; 2 asks for a and is told b, 1 or 0. The state has a byte for each element from 0 on.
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

// Text and list: 0 puts a; 1 appends a; 2 reads all marks, or elements.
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

// Transaction: three numbers for each read and write, 0 or 1, the register, and its value. 0 is the value before the first.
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

func integers(step func(state int, op input) (bool, int)) porcupine.Model {
	return objectOf(0, step, func(state int) uint64 { return uint64(state) })
}

var seed = maphash.MakeSeed()

func strung(step func(state string, op input) (bool, string)) porcupine.Model {
	return objectOf("", step, func(state string) uint64 { return maphash.String(seed, state) })
}

func rowed(step func(state row, op input) (bool, row)) porcupine.Model {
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
