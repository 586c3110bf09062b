package labrpc

// hints holds the user's mappings from a student's message fields to Figure 2, such as
// "AppendEntriesArgs.Foo": "prevLogTerm", for fields that are not recognised automatically. The build
// generates this file from the --hint file.
var hints = map[string]string{}
