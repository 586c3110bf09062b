package labrpc

import (
	"encoding/json"
	"testing"
)

func TestALineIsEncodedAsByTheStandardLibrary(t *testing.T) {
	message := line{
		"type": "AppendEntries", "term": int64(-3), "id": uint64(7), "offset": 0, "done": true, "none": nil,
		"gob": []byte{0, 255, 7, 1}, "data": "a\"\\\né", "empty": []line{}, "re": json.Number("12"),
		"entries": []line{{}, {"command": json.RawMessage(`{"a":","}`)}, {"command": json.RawMessage("{\n}")}},
	}
	expected, _ := json.Marshal(message)
	if got := string(textOfLine(message)); got != string(expected)+"\n" {
		t.Errorf("got %s, expected %s", got, expected)
	}
}
