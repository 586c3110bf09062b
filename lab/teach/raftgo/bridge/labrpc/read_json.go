package labrpc

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// fieldsOfLine splits a JSON object into its fields, without validating them. Every line comes from the lab or
// from another bridge, and encoding/json would scan each byte several times.
func fieldsOfLine(text []byte) map[string]json.RawMessage {
	items := itemsIn(text)
	fields := make(map[string]json.RawMessage, len(items)/2)
	for i := 0; i+1 < len(items); i += 2 {
		fields[textIn(items[i])] = items[i+1]
	}
	return fields
}

// itemsIn returns the elements of a JSON list, or the keys and values of an object in turn. It returns nil for
// other values and for truncated text.
func itemsIn(text []byte) (items []json.RawMessage) {
	for at, start, depth := 0, 0, 0; at < len(text); at++ {
		switch c := text[at]; c {
		case '"':
			for at++; at < len(text) && text[at] != '"'; at++ {
				if text[at] == '\\' {
					at++
				}
			}
		case '{', '[':
			if depth++; depth == 1 {
				start = at + 1
			}
		case ',', ':', '}', ']':
			if depth == 1 {
				if item := bytes.TrimSpace(text[start:at]); len(item) > 0 {
					items = append(items, item)
				}
				start = at + 1
			}
			if c == '}' || c == ']' {
				if depth--; depth == 0 {
					return items
				}
			}
		}
	}
	return nil
}

// numberIn returns 0 for anything but an integer.
func numberIn(raw json.RawMessage) int64 {
	if number, err := strconv.ParseInt(string(raw), 10, 64); err == nil {
		return number
	}
	return 0
}

func textIn(raw json.RawMessage) string {
	if len(raw) < 2 || raw[0] != '"' {
		return ""
	}
	if bytes.IndexByte(raw, '\\') < 0 {
		return string(raw[1 : len(raw)-1])
	}
	var text string
	json.Unmarshal(raw, &text)
	return text
}
