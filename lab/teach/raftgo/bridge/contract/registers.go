package contract

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
)

// Command is a client request, stored as JSON in a log entry.
type Command struct {
	Do     string  `json:"do"` // put, cas or get (reads also go through the log)
	Key    string  `json:"key"`
	From   *string `json:"from,omitempty"` // the value that cas expects; nil means never written
	To     *string `json:"to,omitempty"`
	Client string  `json:"client,omitempty"` // empty if the request has no idempotency key
	Number int     `json:"number,omitempty"`
	ID     string  `json:"id"` // identifies the HTTP request that waits for the result
}

// Registers is the state machine. Nodes that apply the same entries have the same registers, sessions and hash.
type Registers struct {
	Values map[string]string
	// The last response to each client, for deduplicating retries. When Recent is full, Earlier is discarded,
	// Recent becomes Earlier, and a new Recent starts empty. Clients that have stopped writing thus expire.
	Recent, Earlier map[string]Session
	Applied         int
	Hash            string
}

// Session holds the sequence number of a client's last request, and its response.
type Session struct {
	Number   int
	Response json.RawMessage
}

const sessionsInRecent = 16384

// NewRegisters returns empty registers.
func NewRegisters() *Registers {
	return &Registers{Values: map[string]string{}, Recent: map[string]Session{}}
}

// Apply executes a log entry, and returns its command and the response body. The body is nil if a later
// request of the same client has already been applied.
func (r *Registers) Apply(index int, text string) (Command, json.RawMessage) {
	hash := sha256.Sum256([]byte(r.Hash + text))
	r.Applied, r.Hash = index, hex.EncodeToString(hash[:8])
	var command Command
	if json.Unmarshal([]byte(text), &command) != nil || command.Client == "" {
		return command, r.execute(command)
	}
	last, ok := r.Recent[command.Client]
	if !ok {
		last, ok = r.Earlier[command.Client]
	}
	if ok && command.Number < last.Number {
		return command, nil
	}
	if ok && command.Number == last.Number {
		return command, last.Response
	}
	if len(r.Recent) >= sessionsInRecent {
		r.Earlier, r.Recent = r.Recent, map[string]Session{}
	}
	response := r.execute(command)
	r.Recent[command.Client] = Session{command.Number, response}
	return command, response
}

// Read returns the response body for a read. The value is null if the key was never written.
func (r *Registers) Read(key string) json.RawMessage {
	return TextOf(map[string]*string{"value": r.current(key)})
}

func (r *Registers) current(key string) *string {
	if value, isWritten := r.Values[key]; isWritten {
		return &value
	}
	return nil
}

func (r *Registers) execute(command Command) json.RawMessage {
	current := r.current(command.Key)
	switch command.Do {
	case "get":
		return r.Read(command.Key)
	case "cas":
		if (current == nil) != (command.From == nil) || current != nil && *current != *command.From {
			return TextOf(map[string]interface{}{"swapped": false, "value": current})
		}
		r.Values[command.Key] = *command.To
		return json.RawMessage(`{"swapped":true}`)
	case "put":
		r.Values[command.Key] = *command.To
	}
	return json.RawMessage(`{}`)
}

// TextOf returns the JSON encoding of a value, and panics if the value cannot be encoded.
func TextOf(value interface{}) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}
