//go:build !seeded

package seeded

// This file lets a plain `go build` or `go test` work without the flags in raft-lab.json.

func Start(uint64) {
	panic("virtual time needs a build with -tags seeded -ldflags=-checklinkname=0")
}

func ShuffleMaps() {}
