package main

import (
	"log"
	"os"
	"strconv"
	"strings"
	"time"
)

// settings holds the node's environment variables. The lab passes the exported fields to every node
// (docs/reference/contract.md). The other fields are options that determine which bug appears.
type settings struct {
	ID              string
	Peers           map[string]string // the address at which this node dials each peer, by name
	Voters          []string          // the initial configuration
	ListenPeer      string
	ListenClient    string
	Data            string
	Token           string
	Heartbeat       time.Duration
	ElectionMin     time.Duration
	SnapshotEntries int
	// transportTimeout limits the wait for a peer's response (TRANSPORT_TIMEOUT_MS). The default is 500 ms,
	// because peers should be retried twice a second.
	transportTimeout time.Duration
	// leaderLease is how long a leader stays leader without responses from a majority (LEADER_LEASE_MS). The
	// default is half the election timeout, as in the library.
	leaderLease time.Duration
	// readsThroughLog makes each read a log entry (READS=log). Otherwise the leader reads its local state and
	// calls VerifyLeader.
	readsThroughLog bool
}

func readSettings() settings {
	peers := map[string]string{}
	for _, peer := range strings.Split(os.Getenv("RAFT_PEERS"), ",") {
		name, address, _ := strings.Cut(peer, "=")
		peers[name] = address
	}
	shortest, _, _ := strings.Cut(os.Getenv("RAFT_ELECTION_MS"), "-")
	electionMin := time.Duration(number("RAFT_ELECTION_MS", shortest)) * time.Millisecond
	return settings{
		ID:               os.Getenv("RAFT_ID"),
		Peers:            peers,
		Voters:           strings.Split(os.Getenv("RAFT_VOTERS"), ","),
		ListenPeer:       os.Getenv("RAFT_LISTEN_PEER"),
		ListenClient:     os.Getenv("RAFT_LISTEN_CLIENT"),
		Data:             os.Getenv("RAFT_DATA"),
		Token:            os.Getenv("RAFT_CLUSTER_TOKEN"),
		Heartbeat:        milliseconds("RAFT_HEARTBEAT_MS", 50*time.Millisecond),
		ElectionMin:      electionMin,
		SnapshotEntries:  number("RAFT_SNAPSHOT_ENTRIES", os.Getenv("RAFT_SNAPSHOT_ENTRIES")),
		transportTimeout: milliseconds("TRANSPORT_TIMEOUT_MS", 500*time.Millisecond),
		leaderLease:      milliseconds("LEADER_LEASE_MS", electionMin/2),
		readsThroughLog:  os.Getenv("READS") == "log",
	}
}

func milliseconds(name string, otherwise time.Duration) time.Duration {
	if text := os.Getenv(name); text != "" {
		return time.Duration(number(name, text)) * time.Millisecond
	}
	return otherwise
}

func number(name, text string) int {
	count, err := strconv.Atoi(text)
	if err != nil || count <= 0 {
		log.Fatalf("%s: expected a whole number above zero, saw %q", name, text)
	}
	return count
}
