package main

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	// snapshotsKept is how many snapshots the library's store retains. late-snapshot.yaml reproduces a bug in
	// which a delayed, older snapshot is installed. With a smaller number, the store usually deletes that
	// snapshot first, which hides the bug.
	snapshotsKept = 10
	// snapshotInterval is how often the library checks whether a snapshot is due.
	snapshotInterval = 100 * time.Millisecond
)

// openDisk opens the log store and the snapshot store. The log store also holds the term and vote.
func openDisk(folder string) (*boltdb.BoltStore, raft.SnapshotStore, error) {
	log, err := boltdb.NewBoltStore(filepath.Join(folder, "log"))
	if err != nil {
		return nil, nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(folder, snapshotsKept, os.Stderr)
	if err != nil {
		return nil, nil, err
	}
	return log, snapshots, flushDirectories(filepath.Join(folder, "snapshots"), folder)
}

// flushDirectories makes the names in these directories durable. The log store does not flush the name of its
// file, and an earlier process may have been killed before it flushed the name of a snapshot.
func flushDirectories(paths ...string) error {
	for _, path := range paths {
		directory, err := os.Open(path)
		if err != nil {
			return err
		}
		if err := errors.Join(directory.Sync(), directory.Close()); err != nil {
			return err
		}
	}
	return nil
}
