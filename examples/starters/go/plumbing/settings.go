package plumbing

import (
	"cmp"
	"log"
	"os"
	"strconv"
	"strings"
)

// The settings that the lab passes in the environment (docs/contract.md).
var (
	Me = required("RAFT_ID")
	// The initial voters, including this node. Empty for a node that waits to be added.
	Voters = strings.FieldsFunc(os.Getenv("RAFT_VOTERS"), func(r rune) bool { return r == ',' })

	HeartbeatMs                  = numberOf(cmp.Or(os.Getenv("RAFT_HEARTBEAT_MS"), "50"))
	ElectionMinMs, ElectionMaxMs = rangeOf(cmp.Or(os.Getenv("RAFT_ELECTION_MS"), "150-300"))
	SnapshotEntries              = int(numberOf(cmp.Or(os.Getenv("RAFT_SNAPSHOT_ENTRIES"), "100")))

	// Every node that may ever join, with the address at which this node dials it.
	addresses    = addressesOf(required("RAFT_PEERS"))
	listenPeer   = required("RAFT_LISTEN_PEER")
	listenClient = required("RAFT_LISTEN_CLIENT")
	dataFolder   = required("RAFT_DATA")
	clusterToken = os.Getenv("RAFT_CLUSTER_TOKEN")
	isTracing    = os.Getenv("RAFT_TRACE") == "on"
)

func required(name string) string {
	value := os.Getenv(name)
	if value == "" {
		log.Fatalf("%s is not set: start the node with raft-lab verify", name)
	}
	return value
}

func numberOf(text string) float64 {
	number, err := strconv.ParseFloat(text, 64)
	must(err)
	return number
}

func rangeOf(text string) (float64, float64) {
	low, high, _ := strings.Cut(text, "-")
	return numberOf(low), numberOf(high)
}

func addressesOf(list string) map[string]string {
	byName := map[string]string{}
	for part := range strings.SplitSeq(list, ",") {
		name, address, _ := strings.Cut(part, "=")
		byName[name] = address
	}
	return byName
}
