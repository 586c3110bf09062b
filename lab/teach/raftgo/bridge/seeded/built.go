package seeded

// The build generates this file.

// ownFiles has the paths of the student's files, as stack traces spell them.
var ownFiles = map[string]bool{}

// onEncode and onWrite point to the hooks that lab/teach/raftgo/go-test/native-runtime.ts adds to the
// standard library.
var onEncode, onWrite = new(func(int)), new(func(int))
