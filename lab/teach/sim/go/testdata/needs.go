package raft

import (
	"fmt"
	"io"
	"log"
	"os"
	"os/user"
	"path/filepath"
	"sync"
	"time"
)

// init lets one build stand for several solutions. The variable NEEDS selects what this one needs at its start.
func init() {
	switch os.Getenv("NEEDS") {
	case "machine":
		useDevices()
		useFiles()
		useAccount()
		useSync()
	case "pipe":
		usePipe()
	case "impossible":
		panic("no machine has it")
	}
}

// setUp is called by Make.
func setUp(me int) {
	if me == 0 && os.Getenv("NEEDS") == "pipe on one node" {
		usePipe()
	}
}

func usePipe() {
	if _, _, err := os.Pipe(); err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err == nil, err)
	return value
}

func do(err error) { check(err == nil, err) }

func check(holds bool, what any) {
	if !holds {
		panic(what)
	}
}

func useDevices() {
	for _, name := range []string{os.DevNull, "/dev/stdout", "/dev/stderr"} {
		file := must(os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0))
		must(fmt.Fprintln(file, "written to", name))
		do(file.Close())
	}
	check(len(must(os.ReadFile(os.DevNull))) == 0, "the null device is not empty")
	random := make([]byte, 8)
	must(io.ReadFull(must(os.Open("/dev/urandom")), random))
	fmt.Printf("random %x\n", random)
}

func useFiles() {
	check(must(os.Stat(os.TempDir())).IsDir(), "no temporary folder")
	temporary := must(os.CreateTemp("", "raft"))
	do(os.Remove(temporary.Name()))

	// A folder of the same name as the lab's data folder.
	logs := filepath.Join(must(os.Getwd()), "data")
	do(os.MkdirAll(filepath.Join(logs, "old"), 0o755))
	check(os.IsExist(os.Mkdir(logs, 0o755)), "a folder was created twice")
	do(os.WriteFile("data/raft.log", []byte("first line\n"), 0o644))
	_, err := os.OpenFile("data/raft.log", os.O_CREATE|os.O_EXCL, 0o644)
	check(os.IsExist(err), "a file was created twice")
	file := must(os.OpenFile("data/raft.log", os.O_RDWR|os.O_APPEND, 0))
	must(file.WriteString("second line\n"))
	do(file.Sync())
	check(must(file.Stat()).Size() == 23 && must(file.Seek(-12, io.SeekEnd)) == 11, "wrong size")
	check(string(must(io.ReadAll(file))) == "second line\n", "wrong contents")
	do(os.Rename("data/raft.log", "data/old/raft.log"))
	check(fmt.Sprint(must(filepath.Glob("data/*/*.log"))) == "[data/old/raft.log]", "wrong listing")
	do(os.RemoveAll(logs))
	check(len(must(os.ReadDir("."))) == 0, "the working folder is not empty")
}

func useAccount() {
	check(must(os.Hostname()) != "" && os.Getpid() > 0 && must(user.Current()).Username != "", "no names")
	check(must(os.Stat(must(os.UserHomeDir()))).IsDir(), "no home folder")
	_, offset := time.Now().In(must(time.LoadLocation("Asia/Shanghai"))).Zone()
	check(offset == 8*3600, "wrong time zone")
}

func useSync() {
	var (
		lock  sync.RWMutex
		group sync.WaitGroup
		seen  sync.Map
		pool  = sync.Pool{New: func() any { return 1 }}
	)
	one, both := sync.OnceValue(pool.Get), sync.OnceValues(os.Hostname)
	group.Add(1)
	go sync.OnceFunc(func() { seen.Store(one(), must(both())); group.Done() })()
	group.Wait()
	sync.NewCond(lock.RLocker()).L.Lock()
	_, isStored := seen.Load(1)
	check(isStored && !lock.TryLock() && lock.TryRLock(), "the package sync differs")
}
