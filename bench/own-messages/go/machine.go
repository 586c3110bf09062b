package main

import (
	"crypto/sha256"
	"encoding/json/v2"
	"fmt"
)

const maxSessions = 4096

// command is a "put", a "cas", or a no-op if Op is empty.
type command struct {
	Op, Key, Value string
	From           *string
	Client         string
	Number         uint64
}

type result struct {
	Error   string // a problem type of the API, or empty after a success
	Swapped bool
	Value   *string
}

// session remembers the latest request of one client.
type session struct {
	Number uint64
	Index  int
	Result result
}

// machine is the replicated state.
type machine struct {
	Hash      string
	Registers map[string]*string
	Sessions  map[string]session
}

func restoreMachine(state []byte) *machine {
	m := &machine{Registers: map[string]*string{}, Sessions: map[string]session{}}
	if len(state) > 0 {
		check(json.Unmarshal(state, m))
	}
	return m
}

func (m *machine) encode() []byte { return must(json.Marshal(m)) }

func (m *machine) apply(e entry) result {
	m.Hash = fmt.Sprintf("%x", sha256.Sum256(append([]byte(m.Hash), must(json.Marshal(e))...)))
	c := e.Command
	if c.Client == "" {
		return m.execute(c)
	}
	s, known := m.Sessions[c.Client]
	if known && c.Number < s.Number {
		return result{Error: "maybe"}
	}
	if !known || c.Number > s.Number {
		s = session{Number: c.Number, Result: m.execute(c)}
	}
	s.Index = e.Index
	m.Sessions[c.Client] = s
	if len(m.Sessions) > maxSessions {
		oldest := c.Client
		for client, other := range m.Sessions {
			if other.Index < m.Sessions[oldest].Index {
				oldest = client
			}
		}
		delete(m.Sessions, oldest)
	}
	return s.Result
}

func (m *machine) execute(c command) result {
	switch current := m.Registers[c.Key]; c.Op {
	case "put":
		m.Registers[c.Key] = new(c.Value)
	case "cas":
		if current != c.From && (current == nil || c.From == nil || *current != *c.From) {
			return result{Value: current}
		}
		m.Registers[c.Key] = new(c.Value)
		return result{Swapped: true}
	}
	return result{}
}
