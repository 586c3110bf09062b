package plumbing

import (
	"cmp"
	"log"
	"os"
	"strconv"
	"strings"
)

// The settings that the lab passes in the environment (docs/reference/contract.md).
var (
	Me = required("RAFT_ID")
	// The initial voters, including this node. Empty for a node that waits to be added.
	Voters = strings.FieldsFunc(setting("RAFT_VOTERS"), func(r rune) bool { return r == ',' })

	HeartbeatMs                  = numberOf(cmp.Or(setting("RAFT_HEARTBEAT_MS"), "50"))
	ElectionMinMs, ElectionMaxMs = rangeOf(cmp.Or(setting("RAFT_ELECTION_MS"), "150-300"))
	SnapshotEntries              = int(numberOf(cmp.Or(setting("RAFT_SNAPSHOT_ENTRIES"), "100")))

	// Every node that may ever join, with the address at which this node dials it.
	addresses    = addressesOf(required("RAFT_PEERS"))
	listenPeer   = required("RAFT_LISTEN_PEER")
	listenClient = required("RAFT_LISTEN_CLIENT")
	dataFolder   = required("RAFT_DATA")
	clusterToken = setting("RAFT_CLUSTER_TOKEN")
	isTracing    = setting("RAFT_TRACE") == "on"
)

func setting(name string) string {
	if simulated != nil {
		return simulated.start.setting(name)
	}
	return os.Getenv(name)
}

func required(name string) string {
	value := setting(name)
	if value == "" && simulated == nil {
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
