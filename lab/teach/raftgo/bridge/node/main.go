//go:build !wasip1
// +build !wasip1

package main

import (
	"math/rand"
	"net/http"
	"os"
	"os/exec"
	"time"

	"bridge/contract"
	"bridge/labrpc"
)

func main() {
	seedRandom()
	data := os.Getenv("RAFT_DATA")
	if len(os.Args) > 1 && os.Args[1] == "learn" {
		runTrial(data)
		return
	}
	if !countsFromZero && !labrpc.Recall(data) {
		// Run this program again as a helper process that detects the conventions of the student's Raft. The
		// helper's errors are ignored: if the student's Raft crashes there, it will crash again below, and
		// that crash is reported.
		program, err := os.Executable()
		orDie(err)
		exec.Command(program, "learn").Run()
		labrpc.Recall(data)
	}
	service, server, handler := startNode(data, newPersister(), newApplyCh(0))
	seedRandom() // again, because some solutions seed it in Make with a value that all nodes share, such as the current second
	go func() { orDie(server.Serve(os.Getenv("RAFT_LISTEN_PEER"))) }()
	go func() { orDie(http.ListenAndServe(os.Getenv("RAFT_LISTEN_CLIENT"), exitingOnPanic(handler))) }()
	service.keepPolling(10 * time.Millisecond)
}

// exitingOnPanic runs the handler outside the server's goroutine, which would recover from a panic in Start or
// GetState. The node would then go on without serving, and the lab could not tell whose panic it was.
func exitingOnPanic(handler http.Handler) http.HandlerFunc {
	return func(response http.ResponseWriter, request *http.Request) {
		done := make(chan bool)
		go func() {
			handler.ServeHTTP(response, request)
			close(done)
		}()
		<-done
	}
}

// seedRandom seeds the global generator, as the course's tester does. Go does so by itself only since 1.20.
// Without a seed, all nodes would draw the same election timeouts.
func seedRandom() { rand.Seed(time.Now().UnixNano() ^ int64(os.Getpid())<<32) }

// noteDelivery is called for each message from applyCh. Only the simulator records them.
func noteDelivery(message) {}

// noteState is called whenever the registers have changed.
func noteState(*contract.Registers, string) {}
