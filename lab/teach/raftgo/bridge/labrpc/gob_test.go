package labrpc

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"testing"
)

type noOp struct{ Leader int }

type batch struct {
	Term     int
	Commands []interface{}
}

func TestReusedCodersGiveTheSameResultsAsNewOnes(t *testing.T) {
	gob.Register(noOp{})
	long := string(make([]byte, 70000))
	for _, commands := range [][]interface{}{{"a"}, nil, {noOp{1}}, {"b", noOp{2}}, {long}, {noOp{3}}, {"c"}} {
		sent := batch{len(commands), commands}
		var expected bytes.Buffer
		gob.NewEncoder(&expected).Encode(sent)
		var received batch
		if stream := packed(sent); !bytes.Equal(stream, expected.Bytes()) {
			t.Errorf("%d commands are encoded differently", len(commands))
		} else if !unpack(stream, &received) || !reflect.DeepEqual(received, sent) {
			t.Errorf("%d commands are decoded differently", len(commands))
		}
	}
}

func TestATruncatedStreamIsRejectedAndDoesNotAffectTheNext(t *testing.T) {
	stream := packed(batch{7, []interface{}{"a"}})
	for length := range stream {
		var received batch
		if unpack(stream[:length], &received) || !unpack(stream, &received) || received.Term != 7 {
			t.Errorf("after %d bytes, got %+v", length, received)
		}
	}
}
