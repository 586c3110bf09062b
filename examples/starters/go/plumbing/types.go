package plumbing

// The data that Raft sends (docs/reference/rpc.md), stores and reports. You may add fields.

type Role string

const (
	Follower  Role = "follower"
	Candidate Role = "candidate"
	Leader    Role = "leader"
)

type Status struct {
	Role   Role   `json:"role"`
	Term   int    `json:"term"`
	Leader string `json:"-"` // the HTTP API adds it, with null for ""
	// From lab 2:
	LastLogIndex int    `json:"lastLogIndex"`
	CommitIndex  int    `json:"commitIndex"`
	AppliedIndex int    `json:"appliedIndex"`
	AppliedHash  string `json:"appliedHash"`
	// From lab 5:
	SnapshotIndex      int `json:"snapshotIndex"`
	SnapshotsInstalled int `json:"snapshotsInstalled"`
}

type VoteRequest struct {
	From         string `json:"from,omitzero"` // Send fills it in
	Term         int    `json:"term"`
	LastLogIndex int    `json:"lastLogIndex"`
	LastLogTerm  int    `json:"lastLogTerm"`
}

type VoteResponse struct {
	Term        int  `json:"term"`
	VoteGranted bool `json:"voteGranted"`
}

type AppendRequest struct {
	From         string      `json:"from,omitzero"` // Send fills it in
	Term         int         `json:"term"`
	PrevLogIndex int         `json:"prevLogIndex"`
	PrevLogTerm  int         `json:"prevLogTerm"`
	Entries      List[Entry] `json:"entries"`
	LeaderCommit int         `json:"leaderCommit"`
}

type AppendResponse struct {
	Term    int  `json:"term"`
	Success bool `json:"success"`
	// After a rejection, the index from which the leader should send. 0 if the follower gives no hint.
	RetryFrom int `json:"retryFrom,omitzero"`
}

type SnapshotRequest struct {
	From              string        `json:"from,omitzero"` // Send fills it in
	Term              int           `json:"term"`
	LastIncludedIndex int           `json:"lastIncludedIndex"`
	LastIncludedTerm  int           `json:"lastIncludedTerm"`
	Configuration     Configuration `json:"configuration,omitzero"` // from lab 6
	Offset            int           `json:"offset"`                 // in characters, not bytes
	Data              string        `json:"data"`
	Done              bool          `json:"done"`
}

type SnapshotResponse struct {
	Term int `json:"term"`
	// Set if the chunk was not accepted: the offset at which the leader should continue, such as new(0).
	NextOffset *int `json:"nextOffset,omitzero"`
}

// Entry has either a command or a configuration. A no-op has neither.
type Entry struct {
	Term          int      `json:"term"`
	Command       *Command `json:"command,omitzero"`
	Configuration *Members `json:"configuration,omitzero"`
}

type Command struct {
	Op    string  `json:"op"` // "write" or "cas"
	Key   string  `json:"key"`
	From  *string `json:"from,omitzero"`
	Value string  `json:"value"`
	// ClientID is "" unless the client may retry the command.
	ClientID string `json:"clientId,omitzero"`
	Sequence int    `json:"sequence,omitzero"`
}

// Result is what Registers returns for the client.
type Result map[string]any

// Session describes the latest command of a client.
type Session struct {
	Sequence int    `json:"sequence"`
	Result   Result `json:"result"`
}

type Members struct {
	Voters   List[string] `json:"voters"`
	Learners List[string] `json:"learners"`
	Joint    *Joint       `json:"joint"`
}

// Joint has the old voters, during joint consensus.
type Joint struct {
	Outgoing List[string] `json:"outgoing"`
}

type Configuration struct {
	Members
	Index int `json:"index"` // of its entry, or 0 for the initial configuration
}

type Snapshot struct {
	Index         int           `json:"index"`
	Term          int           `json:"term"`
	Data          string        `json:"data"`
	Configuration Configuration `json:"configuration,omitzero"` // from lab 6
}

// JournalRecord uses only the fields of its type.
type JournalRecord struct {
	Type string `json:"type"`
	// Type "term":
	Term     int    `json:"term,omitzero"`
	VotedFor string `json:"votedFor,omitzero"`
	// Type "entries":
	Index   int     `json:"index,omitzero"`
	Entries []Entry `json:"entries,omitzero"`
	// Type "snapshot":
	Snapshot Snapshot `json:"snapshot,omitzero"`
}
