package labrpc

import (
	"encoding/json"
	"reflect"
	"testing"
)

func TestALineIsSplitAsByTheStandardLibrary(t *testing.T) {
	for _, text := range []string{
		`{}`,
		` { "a" : [ 1, {"b":"]"} ] , "c\n" : null }` + "\n",
		`{"a":"\\","b":"\",:{","é":"","d":[],"e":-1}`,
		`{"a":1,"b":"cut`,
		`{"a":1,"b":[2]`,
		`}`,
	} {
		expected := map[string]json.RawMessage{}
		json.Unmarshal([]byte(text), &expected)
		if got := fieldsOfLine([]byte(text)); !reflect.DeepEqual(got, expected) {
			t.Errorf("%s: got %s", text, got)
		}
	}
}
