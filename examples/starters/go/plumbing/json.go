package plumbing

import (
	"encoding/json"
	"strings"
)

type object = map[string]any

// ToJSON encodes a value, or panics.
func ToJSON(value any) string {
	text, err := json.Marshal(value)
	must(err)
	return string(text)
}

// FromJSON decodes a value, or panics.
func FromJSON[Value any](text string) Value {
	var value Value
	must(json.Unmarshal([]byte(text), &value))
	return value
}

// merge encodes the fields of several structs or maps as one object.
func merge(values ...any) string {
	var fields []string
	for _, value := range values {
		if text := ToJSON(value); text != "{}" && text != "null" {
			fields = append(fields, text[1:len(text)-1])
		}
	}
	return "{" + strings.Join(fields, ",") + "}"
}

// List is an ordinary slice, except that nil is encoded as [] instead of null.
type List[Element any] []Element

func (l List[Element]) MarshalJSON() ([]byte, error) {
	return json.Marshal(append([]Element{}, l...))
}

// MarshalJSON gives a no-op the command null.
func (e Entry) MarshalJSON() ([]byte, error) {
	type plain Entry // without this method
	if e.Command == nil && e.Configuration == nil {
		return []byte(merge(plain(e), object{"command": nil})), nil
	}
	return json.Marshal(plain(e))
}

func nameOrNull(name string) any {
	if name == "" {
		return nil
	}
	return name
}
