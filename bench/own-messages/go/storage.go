package main

import (
	"bytes"
	"encoding/json/v2"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
)

type entry struct {
	Index, Term int
	Command     command
}

type ballot struct {
	Term     int
	VotedFor string
}

type snapshot struct {
	Index, Term int
	State       []byte
}

// storage holds the persistent state. Every change is on disk before its method returns.
type storage struct {
	dir     string
	file    *os.File // the log, open for appending
	snap    snapshot
	entries []entry // the entries after the snapshot
}

func openStorage(dir string) (*storage, ballot) {
	s := &storage{dir: dir}
	var b ballot
	if data := s.read("ballot"); data != nil {
		check(json.Unmarshal(data, &b))
	}
	if data := s.read("snapshot"); data != nil {
		check(json.Unmarshal(data, &s.snap))
	}
	for line := range bytes.Lines(s.read("log")) {
		sum, body, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
		var e entry
		if string(sum) != checksum(body) || json.Unmarshal(body, &e) != nil {
			break // A crash interrupted the last write.
		}
		// A record replaces all earlier records with the same or a higher index.
		for len(s.entries) > 0 && s.entries[len(s.entries)-1].Index >= e.Index {
			s.entries = s.entries[:len(s.entries)-1]
		}
		s.entries = append(s.entries, e)
	}
	s.trimLog()
	return s, b
}

func (s *storage) lastIndex() int { return s.snap.Index + len(s.entries) }

func (s *storage) at(index int) entry { return s.entries[index-s.snap.Index-1] }

// termAt returns -1 for an index that is compacted or beyond the end.
func (s *storage) termAt(index int) int {
	switch {
	case index == s.snap.Index:
		return s.snap.Term
	case index < s.snap.Index || index > s.lastIndex():
		return -1
	}
	return s.at(index).Term
}

func (s *storage) saveBallot(b ballot) { s.replace("ballot", must(json.Marshal(b))) }

// put stores consecutive entries, in place of everything from the first one's index on.
func (s *storage) put(entries []entry) {
	s.entries = append(s.entries[:entries[0].Index-s.snap.Index-1], entries...)
	must(s.file.Write(encodeEntries(entries)))
	check(s.file.Sync())
}

func (s *storage) saveSnapshot(snap snapshot) {
	s.replace("snapshot", must(json.Marshal(snap)))
	s.snap = snap
	s.trimLog()
}

// trimLog drops the entries that the snapshot covers or contradicts, and rewrites the file.
func (s *storage) trimLog() {
	if len(s.entries) > 0 && s.entries[0].Index <= s.snap.Index {
		last := s.snap.Index - s.entries[0].Index
		if last < len(s.entries) && s.entries[last].Term == s.snap.Term {
			s.entries = slices.Clone(s.entries[last+1:])
		} else {
			s.entries = nil
		}
	}
	if s.file != nil {
		check(s.file.Close())
	}
	s.replace("log", encodeEntries(s.entries))
	s.file = must(os.OpenFile(filepath.Join(s.dir, "log"), os.O_WRONLY|os.O_APPEND, 0))
}

func (s *storage) read(name string) []byte {
	data, err := os.ReadFile(filepath.Join(s.dir, name))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return must(data, err)
}

// replace changes a whole file atomically.
func (s *storage) replace(name string, data []byte) {
	path := filepath.Join(s.dir, name)
	file := must(os.Create(path + ".tmp"))
	must(file.Write(data))
	check(file.Sync())
	check(file.Close())
	check(os.Rename(path+".tmp", path))
	dir := must(os.Open(s.dir))
	check(dir.Sync())
	check(dir.Close())
}

func encodeEntries(entries []entry) (lines []byte) {
	for _, e := range entries {
		body := must(json.Marshal(e))
		lines = fmt.Appendf(lines, "%s %s\n", checksum(body), body)
	}
	return lines
}

func checksum(data []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(data)) }
