package labrpc

import (
	"bytes"
	"encoding/gob"
	"log"
	"reflect"
	"sync"
)

// Each message is a complete gob stream: the definitions of its types, and then its value. Writing those
// definitions, and above all compiling a decoder from them, costs far more than the value. So encoders and
// decoders are kept, and reused for later messages of the same type.

type encoder struct {
	*gob.Encoder
	output      bytes.Buffer
	definitions []byte
}

type decoder struct {
	*gob.Decoder
	input bytes.Reader
}

type decoderKey struct {
	into        reflect.Type
	definitions string
}

var (
	encoders sync.Map // by reflect.Type. An encoder is removed while it is in use, and so is a decoder.
	decoders sync.Map // by decoderKey
)

// packed encodes a value as a new gob.Encoder would.
func packed(value interface{}) []byte {
	kept, isKept := encoders.LoadAndDelete(reflect.TypeOf(value))
	e, _ := kept.(*encoder)
	if !isKept {
		e = &encoder{}
		e.Encoder = gob.NewEncoder(&e.output)
	}
	e.output.Reset()
	if err := e.Encode(value); err != nil {
		log.Panicf("labrpc: a %T cannot be sent: %v", value, err)
	}
	stream := append(append(make([]byte, 0, len(e.definitions)+e.output.Len()), e.definitions...), e.output.Bytes()...)
	if definitions, isReusable := definitionsIn(stream); isReusable {
		e.definitions = definitions
		encoders.Store(reflect.TypeOf(value), e)
	}
	return stream
}

// unpack decodes a stream as a new gob.Decoder would, and reports whether it could.
func unpack(stream []byte, into interface{}) bool {
	definitions, isReusable := definitionsIn(stream)
	if !isReusable {
		return gob.NewDecoder(bytes.NewReader(stream)).Decode(into) == nil
	}
	key := decoderKey{reflect.TypeOf(into), string(definitions)}
	kept, isKept := decoders.LoadAndDelete(key)
	d, _ := kept.(*decoder)
	if isKept {
		stream = stream[len(definitions):]
	} else {
		d = &decoder{}
		d.Decoder = gob.NewDecoder(&d.input)
	}
	d.input.Reset(stream)
	if d.Decode(into) != nil {
		return false
	}
	decoders.Store(key, d)
	return true
}

// definitionsIn returns the type definitions at the start of a stream. Its coder is reusable only if the rest
// is a single message. Otherwise the value has an interface that holds a struct, whose type is defined in the
// middle of the value, and only the first time.
func definitionsIn(stream []byte) (definitions []byte, isReusable bool) {
	for at := 0; at < len(stream); {
		length, start := gobNumber(stream, at)
		id, _ := gobNumber(stream, start)
		if length > uint64(len(stream)) {
			break
		}
		end := start + int(length)
		if id&1 == 0 { // the type ID of a definition is negative, which the lowest bit shows
			return stream[:at:at], end == len(stream)
		}
		at = end
	}
	return nil, false
}

// gobNumber reads an unsigned number: one byte below 128, or else a negated byte count and that many bytes.
func gobNumber(stream []byte, at int) (number uint64, end int) {
	if at >= len(stream) {
		return 0, at
	}
	if stream[at] < 0x80 {
		return uint64(stream[at]), at + 1
	}
	end = at + 1 - int(int8(stream[at]))
	for at++; at < end && at < len(stream); at++ {
		number = number<<8 | uint64(stream[at])
	}
	return number, end
}
