package labrpc

// hints maps message fields that are not recognised automatically, as in "AppendEntriesArgs.Foo":
// "prevLogTerm". The build replaces this file with the contents of --hint.
var hints = map[string]string{}
