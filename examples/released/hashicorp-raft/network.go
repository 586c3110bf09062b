package main

import (
	"net"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

// network is a transport that uses node names as addresses, and resolves the names when dialling. Real
// addresses would not work, because the library gives all nodes the same address for a member. In the lab,
// each node reaches that member through a different proxy address.
type network struct {
	net.Listener
	me    name
	peers map[string]string
}

type name string

func (name) Network() string  { return "raft" }
func (n name) String() string { return string(n) }

func (n network) Addr() net.Addr { return n.me }

func (n network) Dial(peer raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return net.DialTimeout("tcp", n.peers[string(peer)], timeout)
}

func listen(settings settings) (raft.Transport, error) {
	listener, err := net.Listen("tcp", settings.ListenPeer)
	if err != nil {
		return nil, err
	}
	stream := network{listener, name(settings.ID), settings.Peers}
	return raft.NewNetworkTransport(stream, connectionsKept, settings.transportTimeout, os.Stderr), nil
}

// connectionsKept is how many idle connections to a peer the library may keep.
const connectionsKept = 3
