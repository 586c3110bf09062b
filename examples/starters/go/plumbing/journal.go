package plumbing

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

var journalPath = filepath.Join(dataFolder, "journal")

// Journal is the node's stable storage: a file of JSON records, one per line. A disk error ends the node,
// because the file's contents are then unknown.
type Journal struct {
	Records []JournalRecord // of earlier processes, oldest first
	file    *os.File
}

func OpenJournal() *Journal {
	if simulated != nil {
		simulated.emit("flush", nil)
		return &Journal{Records: simulated.start.Journal}
	}
	content, err := os.ReadFile(journalPath)
	if !errors.Is(err, os.ErrNotExist) {
		must(err)
	}
	// Drop a write that a crash interrupted: its last line has no newline, or parts of it read as zeros. It was
	// never flushed, so nothing depends on it.
	intact, _, _ := strings.Cut(string(content), "\x00")
	lines := strings.Split(intact, "\n")
	j := &Journal{}
	for _, line := range lines[:len(lines)-1] {
		j.Records = append(j.Records, FromJSON[JournalRecord](line))
	}
	// If the last process was killed before its flush, its records can be read but are not on disk.
	j.Rewrite(j.Records)
	return j
}

// Append passes a record to the operating system. It now survives a crash, but not a power cut.
func (j *Journal) Append(record JournalRecord) {
	if simulated != nil {
		simulated.emit("append", object{"record": record})
		return
	}
	j.write(record)
}

// Flush returns when all records are on disk.
func (j *Journal) Flush() {
	if simulated != nil {
		simulated.emit("flush", nil)
		return
	}
	must(j.file.Sync())
}

// Rewrite replaces all records, and flushes. A power cut leaves either the old records or the new ones.
func (j *Journal) Rewrite(records []JournalRecord) {
	if simulated != nil {
		simulated.emit("rewrite", object{"records": List[JournalRecord](records)})
		return
	}
	if j.file != nil {
		must(j.file.Close())
	}
	file, err := os.Create(journalPath + ".new")
	must(err)
	j.file = file
	j.write(records...)
	j.Flush()
	must(os.Rename(file.Name(), journalPath))
	folder, err := os.Open(dataFolder)
	must(err)
	defer folder.Close()
	must(folder.Sync()) // flush the directory too, or the rename may be lost
}

func (j *Journal) write(records ...JournalRecord) {
	var lines strings.Builder
	for _, record := range records {
		lines.WriteString(ToJSON(record) + "\n")
	}
	_, err := j.file.WriteString(lines.String())
	must(err)
}
