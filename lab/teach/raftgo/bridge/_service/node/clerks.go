package main

import (
	"encoding/json"
	"reflect"
	"strconv"
	"time"

	"bridge/host"
	kv "bridge/service"
)

var clerks = map[int]func(f, key, value string, version uint64) map[string]interface{}{}

// perform calls a method of a clerk, and returns its results as JSON.
func perform(text string) string {
	var call struct {
		Clerk         int
		F, Key, Value string
		Version       uint64
	}
	if err := json.Unmarshal([]byte(text), &call); err != nil {
		panic(err)
	}
	if clerks[call.Clerk] == nil {
		time.Sleep(time.Duration(call.Clerk) * time.Millisecond) // some clerks take the time for their ID
		clerks[call.Clerk] = kv.RaftLabClerk(dialAll(call.Clerk), func(clerk interface{}) { watchClerk(call.Clerk, clerk) })
	}
	results, _ := json.Marshal(clerks[call.Clerk](call.F, call.Key, call.Value, call.Version))
	return string(results)
}

// watched has the fields that a recording shows for this process: each Clerk by its name.
var watched = map[string]interface{}{}

func watchClerk(number int, clerk interface{}) {
	if !host.RecordsStacks {
		return
	}
	recording.isBusy = true
	watched["c"+strconv.Itoa(number)] = clerk
	recording.isBusy = false
	recordFields(reflect.ValueOf(watched))
}
