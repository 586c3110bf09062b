package labrpc

// hints maps a student's message fields to those of Figure 2, for example "AppendEntriesArgs.Foo":
// "prevLogTerm". The user supplies hints for fields that are not recognised automatically. The build
// generates this file from the --hint file.
var hints = map[string]string{}
