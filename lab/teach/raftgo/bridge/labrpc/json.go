package labrpc

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"log"
	"sort"
	"strconv"
)

// textOfLine encodes a message as JSON, with sorted keys and a final newline. It writes the common types
// itself, because encoding/json takes several times longer for maps.
func textOfLine(message line) []byte {
	return append(appendJSON(make([]byte, 0, 512), message), '\n')
}

func appendJSON(text []byte, value interface{}) []byte {
	switch value := value.(type) {
	case line:
		return appendObject(text, value)
	case []line:
		text = append(text, '[')
		for _, item := range value {
			text = append(appendObject(text, item), ',')
		}
		return closed(text, ']')
	case int64:
		return strconv.AppendInt(text, value, 10)
	case int:
		return strconv.AppendInt(text, int64(value), 10)
	case bool:
		return strconv.AppendBool(text, value)
	case []byte:
		return append(append(append(text, '"'), base64.StdEncoding.EncodeToString(value)...), '"')
	case json.RawMessage:
		if len(value) > 0 && bytes.IndexByte(value, '\n') < 0 {
			return append(text, value...)
		}
	case string:
		if needsNoEscapes(value) {
			return append(append(append(text, '"'), value...), '"')
		}
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		log.Panicf("labrpc: a message cannot be written: %v", err)
	}
	return append(text, encoded...)
}

func appendObject(text []byte, object line) []byte {
	keys := make([]string, 0, 16)
	for key := range object {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	text = append(text, '{')
	for _, key := range keys {
		text = append(append(append(text, '"'), key...), '"', ':')
		text = append(appendJSON(text, object[key]), ',')
	}
	return closed(text, '}')
}

// closed replaces the comma after the last item, if there is one, with the closing bracket.
func closed(text []byte, bracket byte) []byte {
	return append(bytes.TrimSuffix(text, []byte{','}), bracket)
}

func needsNoEscapes(text string) bool {
	for i := 0; i < len(text); i++ {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			return false
		}
	}
	return true
}

// leadingGob returns the field "gob" if it is the first of a line, as in a response of a student's node. The
// rest of such a response need not be parsed.
func leadingGob(text []byte) []byte {
	const prefix = `{"gob":"`
	if !bytes.HasPrefix(text, []byte(prefix)) {
		return nil
	}
	encoded := bytes.SplitN(text[len(prefix):], []byte{'"'}, 2)[0]
	if gob, err := base64.StdEncoding.DecodeString(string(encoded)); err == nil {
		return gob
	}
	return nil
}
