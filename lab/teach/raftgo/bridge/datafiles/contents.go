package datafiles

// The build generates this file. All paths are relative to root.
const workingFolder = "src/raft"

var (
	folders []string
	files   []file
)
