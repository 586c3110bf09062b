// Command node is one member of a Raft cluster that stores string registers.
package main

import (
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

type config struct {
	id, dir, token           string
	peers                    []string // the other voters
	addresses                map[string]string
	heartbeat                time.Duration
	electionMin, electionMax time.Duration
	snapshotEvery            int
}

func readConfig() config {
	number := func(text string) int { return must(strconv.Atoi(text)) }
	millis := func(text string) time.Duration { return time.Duration(number(text)) * time.Millisecond }
	low, high, _ := strings.Cut(os.Getenv("RAFT_ELECTION_MS"), "-")
	c := config{
		id:            os.Getenv("RAFT_ID"),
		dir:           os.Getenv("RAFT_DATA"),
		token:         os.Getenv("RAFT_CLUSTER_TOKEN"),
		addresses:     map[string]string{},
		heartbeat:     millis(os.Getenv("RAFT_HEARTBEAT_MS")),
		electionMin:   millis(low),
		electionMax:   millis(high),
		snapshotEvery: number(os.Getenv("RAFT_SNAPSHOT_ENTRIES")),
	}
	for pair := range strings.SplitSeq(os.Getenv("RAFT_PEERS"), ",") {
		name, address, _ := strings.Cut(pair, "=")
		c.addresses[name] = address
	}
	for name := range strings.SplitSeq(os.Getenv("RAFT_VOTERS"), ",") {
		if name != c.id {
			c.peers = append(c.peers, name)
		}
	}
	return c
}

// check stops the node after an error that leaves no safe way to continue.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	c := readConfig()
	n := newNode(c, newHTTPTransport(c))
	go n.batchProposals()
	go func() { log.Fatal(http.ListenAndServe(os.Getenv("RAFT_LISTEN_PEER"), peerHandler(n))) }()
	go func() { log.Fatal(http.ListenAndServe(os.Getenv("RAFT_LISTEN_CLIENT"), api{n})) }()
	for range time.Tick(5 * time.Millisecond) {
		n.tick()
	}
}
