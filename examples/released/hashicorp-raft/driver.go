package main

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"bridge/contract"

	"github.com/hashicorp/raft"
)

const (
	// enqueueTimeout limits the wait to enqueue a command. If it expires, nothing was appended.
	enqueueTimeout = time.Second
	// transferTimeout limits the wait for the new leader to become known.
	transferTimeout = time.Second
)

// driver executes client requests with the library.
type driver struct {
	settings  settings
	library   *raft.Raft
	registers *registers
	// caughtUpIn is the latest term in which this node, as leader, finished applying the entries of earlier
	// terms. Reads wait until that has happened in the current term.
	caughtUpIn atomic.Uint64
}

// Submit appends a command to the log, and returns once this node has applied it. Reads bypass the log unless
// READS=log.
func (d *driver) Submit(command contract.Command) (json.RawMessage, error) {
	if command.Do == "get" && !d.settings.readsThroughLog {
		return d.read(command.Key)
	}
	applied := d.library.Apply(contract.TextOf(command), enqueueTimeout)
	switch err := applied.Error(); err {
	case nil:
		if response := applied.Response().(json.RawMessage); response != nil {
			return response, nil
		}
	case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout:
		return nil, d.notLeader()
	}
	return nil, contract.Maybe()
}

// read returns the local value, after the library has verified that this node is still the leader.
func (d *driver) read(key string) (json.RawMessage, error) {
	if err := d.catchUp(); err != nil {
		return nil, err
	}
	value := d.registers.read(key)
	if err := d.library.VerifyLeader().Error(); err != nil {
		return nil, d.notLeader() // a read has no effect, so a definite failure is always correct
	}
	return value, nil
}

// catchUp waits until a new leader has applied all entries of earlier terms. Only the first call in a term
// waits.
func (d *driver) catchUp() error {
	term := d.library.CurrentTerm()
	if d.caughtUpIn.Load() == term {
		return nil
	}
	if err := d.library.Barrier(enqueueTimeout).Error(); err != nil {
		return d.notLeader()
	}
	d.caughtUpIn.Store(term)
	return nil
}

// transfer serves POST /leader. It returns once this node knows the new leader.
func (d *driver) transfer(request *http.Request) (int, error) {
	fields, err := contract.FieldsOf(request, "to")
	if err != nil {
		return 0, err
	}
	if fields["to"] == nil || !slices.Contains(d.settings.Voters, *fields["to"]) {
		return 0, contract.BadRequest("to must be one of the voters")
	}
	voter := *fields["to"]
	if voter == d.settings.ID && d.library.State() == raft.Leader {
		return http.StatusOK, nil
	}
	switch d.library.LeadershipTransferToServer(raft.ServerID(voter), raft.ServerAddress(voter)).Error() {
	case nil:
	case raft.ErrNotLeader:
		return 0, d.notLeader()
	default:
		return 0, contract.Maybe()
	}
	for until := time.Now().Add(transferTimeout); time.Now().Before(until); time.Sleep(transferTimeout / 100) {
		if _, leader := d.library.LeaderWithID(); string(leader) == voter {
			return http.StatusOK, nil
		}
	}
	return 0, contract.Maybe()
}

func (d *driver) notLeader() error {
	_, leader := d.library.LeaderWithID()
	if leader == "" || string(leader) == d.settings.ID {
		return contract.NotLeader(d.settings.ID, nil)
	}
	return contract.NotLeader(d.settings.ID, (*string)(&leader))
}

func (d *driver) Status() any {
	term, role := d.termAndRole()
	index, hash, snapshotIndex := d.registers.progress()
	var leader *string
	if _, id := d.library.LeaderWithID(); id != "" {
		leader = (*string)(&id)
	}
	return map[string]any{
		"id": d.settings.ID, "role": role, "term": term, "leader": leader, "features": []string{"transfer"},
		"commitIndex": index, "appliedIndex": index, "appliedHash": hash,
		// During a snapshot install, the state machine's index is ahead of the library's last log index.
		"lastLogIndex": max(d.library.LastIndex(), uint64(index)), "snapshotIndex": snapshotIndex,
	}
}

// termAndRole returns the term and the role that the node had in that term. The library reports them
// separately, so the function retries if the term changed in between.
func (d *driver) termAndRole() (uint64, string) {
	for {
		term := d.library.CurrentTerm()
		role := strings.ToLower(d.library.State().String())
		if d.library.CurrentTerm() == term {
			return term, role
		}
	}
}
