package labrpc

// hints maps a student's message fields to those of Figure 2, for example "AppendEntriesArgs.Foo":
// "prevLogTerm". The user supplies hints for fields that are not recognised automatically. The build
// generates this file from the --hint file.
var hints = map[string]string{}

// onlyPrinted holds the names that the student's code reads, as fields, only to print them, or never.
var onlyPrinted = map[string]bool{}
