//go:build wasip1
// +build wasip1

package labrpc

import (
	"encoding/json"
	"log"
	"reflect"
	"strings"

	"bridge/host"
)

// In the key-value lab, both ends of every call are the student's code. So nothing is mapped to Figure 2.

// Services has the receivers of one server by the names of their types, as in "KVServer.Get".
type Services map[string]reflect.Value

// Describe returns the fields that a recording shows for a message. It is nil if nothing is recorded.
var Describe func(message reflect.Value) map[string]json.RawMessage

// DialService creates the ClientEnd for a server. The number of the clerk is 0 if another server calls.
func DialService(from string, clerk, server int) *ClientEnd {
	return &ClientEnd{direct: func(name string, args, reply interface{}) bool {
		request := lineOf(args)
		request["type"], request["from"], request["clerk"] = name, from, clerk
		text := newLink(server, "").exchange(request)
		if text != nil && !unpack(envelopeOf(fieldsOfLine(text)).Gob, reply) {
			log.Panicf("labrpc: the reply of %s cannot be read", name)
		}
		return text != nil
	}}
}

// OwnEnd creates the ClientEnd through which a server calls itself, once it is ready.
func (s Services) OwnEnd(ready chan bool) *ClientEnd {
	return &ClientEnd{direct: func(name string, args, reply interface{}) bool {
		<-ready
		return unpack(packed(s.call(name, packed(args))), reply)
	}}
}

// Handle responds to the request of a peer or a clerk.
func (s Services) Handle(id int, text []byte) {
	request := envelopeOf(fieldsOfLine(text))
	response := lineOf(s.call(request.Type, request.Gob))
	response["re"] = request.ID
	host.Emit(host.PeerResponse, id, textOfLine(response))
}

func (s Services) call(name string, args []byte) interface{} {
	service, method, _ := strings.Cut(name, ".")
	if receiver, exists := s[service]; exists {
		if reply := callPacked(receiver, method, args); reply.IsValid() {
			return reply.Interface()
		}
	}
	panic("labrpc: the server has no handler " + name)
}

func lineOf(message interface{}) line {
	fields := line{}
	if Describe != nil {
		for name, value := range Describe(reflect.ValueOf(message)) {
			fields[name] = value
		}
	}
	fields["gob"] = packed(message)
	return fields
}
