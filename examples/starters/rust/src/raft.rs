//! Your Raft. The plumbing calls one method at a time, so you need no threads and no locks.
//!
//! A method must return promptly: never sleep, and never wait for a response.

use crate::plumbing::*;

/// `Debug` lets the lab show these fields after a failure. Derive it for your own types too.
#[derive(Debug)]
pub struct Raft {
    current_term: u64,
    role: Role,
    leader: Option<String>,
}

impl Raft {
    /// The lab tests only the features that you list. Labs 5 and 6 add to them.
    pub const FEATURES: &[&str] = &["rpc"];

    pub fn new() -> Raft {
        Raft { current_term: 0, role: Role::Follower, leader: None }
    }

    /// Serves GET /status.
    pub fn status(&self) -> Status {
        Status { role: self.role, term: self.current_term, leader: self.leader.clone(), ..Default::default() }
    }

    /// Called every 10 ms.
    pub fn tick(&mut self) {}

    // Elections (lab 1)

    pub fn on_request_vote(&mut self, _request: RequestVote) -> VoteResponse {
        VoteResponse { term: self.current_term, vote_granted: false }
    }

    // Heartbeats (lab 1) and replication (lab 2)

    /// A client asks for a write or a compare-and-set.
    pub fn on_write(&mut self, _command: Command, client: Client) {
        client.not_leader(None);
    }

    pub fn on_append_entries(&mut self, _request: AppendEntries) -> AppendResponse {
        AppendResponse { term: self.current_term, success: false, retry_from: None }
    }

    // Reads (labs 2 and 4)

    /// A client asks for the value of a key.
    pub fn on_read(&mut self, _key: String, client: Client) {
        client.not_leader(None);
    }

    // Retries and snapshots (lab 5)

    /// Called for POST /snapshot.
    pub fn take_snapshot(&mut self) {}

    pub fn on_install_snapshot(&mut self, _request: InstallSnapshot) -> SnapshotResponse {
        SnapshotResponse { term: self.current_term, next_offset: None }
    }

    // Membership changes (lab 6)

    /// Serves GET /membership.
    pub fn membership(&self) -> Configuration {
        Configuration { voters: VOTERS.clone(), ..Default::default() }
    }

    /// An operator wants to replace the configuration at `expected_index`.
    pub fn on_change(&mut self, _members: Members, _expected_index: usize, client: Client) {
        client.reject(Rejection::Unsupported);
    }
}
