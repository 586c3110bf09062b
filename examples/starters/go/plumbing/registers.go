package plumbing

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
)

// Registers is the state machine that Raft replicates: a map from keys to strings.
type Registers struct {
	Hash   string // of all applied commands, so that the lab can compare the nodes
	values map[string]string
}

type RegistersDump struct {
	Values map[string]string `json:"values"`
	Hash   string            `json:"hash"`
}

func NewRegisters() *Registers {
	return &Registers{values: map[string]string{}}
}

// Read returns the result for the client.
func (r *Registers) Read(key string) Result {
	if value, exists := r.values[key]; exists {
		return Result{"value": value}
	}
	return Result{"value": nil}
}

// Apply executes a write or a compare-and-set, and returns the result for the client.
func (r *Registers) Apply(command Command) Result {
	sum := sha256.Sum256([]byte(ToJSON([]string{r.Hash, command.Key, command.Value})))
	r.Hash = hex.EncodeToString(sum[:8])
	if command.Op == "cas" && !r.holds(command.Key, command.From) {
		result := r.Read(command.Key)
		result["swapped"] = false
		return result
	}
	r.values[command.Key] = command.Value
	if command.Op == "cas" {
		return Result{"swapped": true}
	}
	return Result{}
}

// Dump returns a copy of the whole state.
func (r *Registers) Dump() RegistersDump {
	return RegistersDump{Values: maps.Clone(r.values), Hash: r.Hash}
}

func (r *Registers) Restore(dump RegistersDump) {
	r.values, r.Hash = maps.Clone(dump.Values), dump.Hash
}

func (r *Registers) holds(key string, expected *string) bool {
	value, exists := r.values[key]
	if expected == nil {
		return !exists
	}
	return exists && value == *expected
}
