// Replaces examples/own-api/view.go with calls that every release since hashicorp/raft 1.1.0 has.
package main

import "github.com/hashicorp/raft"

func (a *api) leader() raft.ServerID {
	address := a.library.Leader()
	for _, server := range a.servers() {
		if server.Address == address {
			return server.ID
		}
	}
	return ""
}

func (a *api) servers() []raft.Server {
	latest := a.library.GetConfiguration()
	if latest.Error() != nil {
		return nil // the node was removed, and has shut down
	}
	return latest.Configuration().Servers
}
