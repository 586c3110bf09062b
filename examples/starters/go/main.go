// Connects your Raft (raft.go) to the network and the clock. You need not change this file.
package main

import "my-node/plumbing"

func main() {
	plumbing.Run(NewRaft(), Features)
}
