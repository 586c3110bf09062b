package tester

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"log"
	"os"
	"path/filepath"
	"sync"
)

// Persister implements the course's Persister on a real disk. Saves alternate between two files and are
// flushed, so a power cut during a save leaves the previous one intact. State and snapshot share a file, so
// they change atomically. No exported method calls another, because a student's version may replace each.
type Persister struct {
	lock     sync.Mutex
	isOpen   bool
	forgets  bool
	number   uint64 // sequence number of the last save
	state    []byte
	snapshot []byte
	files    [2]*os.File
	await    func() // if set, called before each write
}

const (
	checksumBytes = 4
	headBytes     = checksumBytes + 8 + 8 // checksum, sequence number, state length; the state and snapshot follow
)

func MakePersister() *Persister { return &Persister{} }

// Forget switches the Persister to keeping its data in memory only, like the course's own Persister.
func (p *Persister) Forget() { p.isOpen, p.forgets = true, true }

// WaitBeforeWrites lets the simulator stall the disk.
func (p *Persister) WaitBeforeWrites(await func()) { p.await = await }

// Save persists the state and the snapshot. The course has used this name since 2023; the other Save methods
// below exist for older course skeletons.
func (p *Persister) Save(state []byte, snapshot []byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	p.raftLabSave(state, snapshot)
}

func (p *Persister) SaveStateAndSnapshot(state []byte, snapshot []byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	p.raftLabSave(state, snapshot)
}

func (p *Persister) SaveRaftState(state []byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	p.raftLabSave(state, p.snapshot)
}

func (p *Persister) SaveSnapshot(snapshot []byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	p.raftLabSave(p.state, snapshot)
}

// ReadRaftState returns the saved state. Like the course's Persister, it returns an empty slice rather than
// nil if there is none, because some student solutions behave differently on nil.
func (p *Persister) ReadRaftState() []byte {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	return append([]byte{}, p.state...)
}

func (p *Persister) ReadSnapshot() []byte {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	return append([]byte{}, p.snapshot...)
}

func (p *Persister) RaftStateSize() int {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	return len(p.state)
}

func (p *Persister) SnapshotSize() int {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.raftLabOpen()
	return len(p.snapshot)
}

func (p *Persister) raftLabOpen() {
	if p.isOpen {
		return
	}
	p.isOpen = true
	folder := os.Getenv("RAFT_DATA")
	var latest []byte
	for i, name := range []string{"raft-0", "raft-1"} {
		file, err := os.OpenFile(filepath.Join(folder, name), os.O_RDWR|os.O_CREATE, 0o644)
		orDie(err)
		p.files[i] = file
		data, err := os.ReadFile(file.Name())
		orDie(err)
		if len(data) < headBytes || crc32.ChecksumIEEE(data[checksumBytes:]) != binary.LittleEndian.Uint32(data) {
			continue // empty, or torn by a power cut
		}
		if number := binary.LittleEndian.Uint64(data[checksumBytes:]); number > p.number {
			length := binary.LittleEndian.Uint64(data[checksumBytes+8:])
			p.number, p.state, p.snapshot = number, data[headBytes:headBytes+length], data[headBytes+length:]
			latest = data
		}
	}
	if latest != nil {
		// If the last process was killed before its flush, or that flush failed, the latest save can be read
		// but is not on disk. It must be, before the node acts on it or overwrites the other file.
		p.writeAndFlush(latest)
	}
	directory, err := os.Open(folder) // flush the directory, so that the new files survive a power cut
	orDie(err)
	orDie(directory.Sync())
	directory.Close()
}

func (p *Persister) raftLabSave(state, snapshot []byte) {
	if p.number > 0 && bytes.Equal(state, p.state) && bytes.Equal(snapshot, p.snapshot) {
		return // many solutions save on every message, even if nothing changed
	}
	p.number++
	data := make([]byte, headBytes, headBytes+len(state)+len(snapshot))
	binary.LittleEndian.PutUint64(data[checksumBytes:], p.number)
	binary.LittleEndian.PutUint64(data[checksumBytes+8:], uint64(len(state)))
	data = append(append(data, state...), snapshot...)
	binary.LittleEndian.PutUint32(data, crc32.ChecksumIEEE(data[checksumBytes:]))
	p.state, p.snapshot = data[headBytes:headBytes+len(state)], data[headBytes+len(state):]
	if p.forgets {
		return
	}
	if p.await != nil {
		p.await()
	}
	p.writeAndFlush(data)
}

// writeAndFlush replaces the contents of the file that holds the latest save.
func (p *Persister) writeAndFlush(data []byte) {
	file := p.files[p.number%2]
	_, err := file.WriteAt(data, 0)
	orDie(err)
	orDie(file.Truncate(int64(len(data))))
	orDie(file.Sync())
}

func orDie(err error) {
	if err != nil {
		log.Fatal("raft-lab: ", err)
	}
}
