package main

import "github.com/hashicorp/raft"

// leader returns the leader that this node knows, or "".
func (a *api) leader() raft.ServerID {
	_, id := a.library.LeaderWithID()
	return id
}

// servers returns the members of this node's latest configuration.
func (a *api) servers() []raft.Server {
	return a.library.GetConfiguration().Configuration().Servers
}
