// Package labrpc is a small network with the course's `Call`. It loses and delays messages at random.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"reflect"
	"strings"
	"time"
)

type ClientEnd struct {
	// Receiver returns the object that handles the calls, or nil while it cannot be reached.
	Receiver func() interface{}
}

func (end *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	time.Sleep(time.Duration(rand.Intn(20)) * time.Millisecond)
	receiver := end.Receiver()
	if receiver == nil || rand.Intn(10) == 0 {
		return false
	}
	request := reflect.New(reflect.TypeOf(args).Elem())
	response := reflect.New(reflect.TypeOf(reply).Elem())
	transmit(args, request.Interface())
	handler := reflect.ValueOf(receiver).MethodByName(method[strings.Index(method, ".")+1:])
	handler.Call([]reflect.Value{request, response})
	transmit(response.Interface(), reply)
	return true
}

func transmit(from interface{}, to interface{}) {
	var wire bytes.Buffer
	if err := gob.NewEncoder(&wire).Encode(from); err != nil {
		panic(err)
	}
	if err := gob.NewDecoder(&wire).Decode(to); err != nil {
		panic(err)
	}
}
