package raft

import (
	"errors"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

var (
	ErrCompacted   = errors.New("the entry is in the snapshot")
	ErrUnavailable = errors.New("there is no such entry")
)

// Storage gives read access to the state that the service has persisted.
type Storage interface {
	InitialState() (pb.HardState, pb.ConfState, error)
	Entries(from, to uint64) ([]pb.Entry, error)
	Term(index uint64) (uint64, error)
	LastIndex() (uint64, error)
	FirstIndex() (uint64, error)
	Snapshot() (pb.Snapshot, error)
}
