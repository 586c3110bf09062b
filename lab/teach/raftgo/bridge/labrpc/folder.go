//go:build !wasip1
// +build !wasip1

package labrpc

import (
	"os"
	"path/filepath"
)

// init gives the process an empty working folder of its own. Some solutions create a log file there, and fail
// if another node has created it. This package is initialised before the student's, which imports it.
func init() {
	data, err := filepath.Abs(os.Getenv("RAFT_DATA"))
	if os.Getenv("RAFT_DATA") == "" || err != nil {
		return
	}
	os.Setenv("RAFT_DATA", data)
	folder := filepath.Join(data, "work")
	if len(os.Args) > 1 {
		folder += "-" + os.Args[1] // the helper process that runs Learn
	}
	os.RemoveAll(folder)
	if os.Mkdir(folder, 0o755) == nil {
		os.Chdir(folder)
	}
}
