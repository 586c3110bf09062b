package raft

import pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

// RaftLog holds all entries after the snapshot, including those that are not persisted yet.
type RaftLog struct {
	storage                     Storage
	entries                     []pb.Entry // entries[0] is a sentinel for the last entry of the snapshot
	committed, applied, stabled uint64
	pendingSnapshot             *pb.Snapshot
}

func newLog(storage Storage) *RaftLog {
	first, err := storage.FirstIndex()
	check(err)
	last, err := storage.LastIndex()
	check(err)
	term, err := storage.Term(first - 1)
	check(err)
	entries, err := storage.Entries(first, last+1)
	check(err)
	return &RaftLog{
		storage: storage, entries: append([]pb.Entry{{Index: first - 1, Term: term}}, entries...),
		committed: first - 1, applied: first - 1, stabled: last,
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func (l *RaftLog) start() uint64 { return l.entries[0].Index }

func (l *RaftLog) LastIndex() uint64 { return l.start() + uint64(len(l.entries)) - 1 }

func (l *RaftLog) Term(index uint64) (uint64, error) {
	if index < l.start() {
		return 0, ErrCompacted
	}
	if index > l.LastIndex() {
		return 0, ErrUnavailable
	}
	return l.entries[index-l.start()].Term, nil
}

func (l *RaftLog) has(index, term uint64) bool {
	own, err := l.Term(index)
	return err == nil && own == term
}

// between returns the entries with from < index <= to.
func (l *RaftLog) between(from, to uint64) []pb.Entry {
	return l.entries[from+1-l.start() : to+1-l.start()]
}

// take appends the entries that the log is missing. It truncates the log only on a conflict, because a
// delayed message must not delete newer entries.
func (l *RaftLog) take(entries []*pb.Entry) {
	for i, entry := range entries {
		if entry.Index <= l.start() || l.has(entry.Index, entry.Term) {
			continue
		}
		l.entries = append([]pb.Entry{}, l.entries[:entry.Index-l.start()]...)
		for _, next := range entries[i:] {
			l.entries = append(l.entries, *next)
		}
		l.stabled = min(l.stabled, entry.Index-1)
		return
	}
}

func (l *RaftLog) commitUpTo(index uint64) { l.committed = max(l.committed, min(index, l.LastIndex())) }

// maybeCompact drops the entries that the service has compacted in storage.
func (l *RaftLog) maybeCompact() {
	first, err := l.storage.FirstIndex()
	check(err)
	if first-1 > l.start() {
		l.entries = append([]pb.Entry{}, l.entries[first-1-l.start():]...)
	}
}

func min(a, b uint64) uint64 {
	if a < b {
		return a
	}
	return b
}

func max(a, b uint64) uint64 { return a + b - min(a, b) }
