// Package datafiles gives the process a copy of the files that a student's code reads, and enters the folder in
// which "go test" would run that code. The student's packages import it, so it is initialized before them.
package datafiles

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

type file struct{ path, content string }

// unpacking is the one file whose contents the simulator does not take for prints. See lab/teach/sim/go/node-files.ts.
const unpacking = "/tmp/raft-lab-unpacking"

var root string

// init expects a working folder that belongs to this process, or to its test.
func init() {
	start, err := os.Getwd()
	check(err)
	root = strings.TrimSuffix(start, "/"+workingFolder)
	for _, folder := range append(folders, workingFolder) {
		check(os.MkdirAll(filepath.Join(root, folder), 0o755))
	}
	for _, f := range files {
		path := filepath.Join(root, f.path)
		if runtime.GOARCH == "wasm" {
			check(os.WriteFile(unpacking, []byte(f.content), 0o644))
			check(os.Rename(unpacking, path))
		} else if _, err := os.Stat(path); err != nil { // a tester's servers share its copy
			check(os.WriteFile(path, []byte(f.content), 0o644))
		}
	}
	check(os.Chdir(filepath.Join(root, workingFolder)))
}

// check only reports an error, because a node must also start on a full disk, and may not need the file.
func check(err error) {
	if err != nil {
		println("the lab could not copy your data files:", err.Error())
	}
}

// Caller replaces a call of runtime.Caller in one of the student's folders, and returns a path in the copy. It
// takes that function as an argument, so that the student's file still uses its import.
func Caller(caller func(int) (uintptr, string, int, bool), folder string, skip int) (uintptr, string, int, bool) {
	_, own, _, _ := caller(1)
	pc, path, line, ok := caller(skip + 1)
	if relative, err := filepath.Rel(filepath.Dir(own), path); ok && err == nil {
		path = filepath.Join(root, folder, relative)
	}
	return pc, path, line, ok
}
