//! The node's state, timers and elections, with pre-vote and a leader that steps down without a quorum.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{BuildHasher, RandomState};
use std::sync::mpsc::Sender;
use std::{io, mem};

use crate::client::{Outcome, PendingRead};
use crate::machine::{Command, Machine};
use crate::message::{Body, Message};
use crate::replication::Progress;
use crate::storage::Storage;

pub struct Config {
    pub id: String,
    /// The other voters.
    pub peers: Vec<String>,
    pub heartbeat_ms: u64,
    pub election_ms: (u64, u64),
    pub snapshot_entries: u64,
}

#[derive(Clone, Copy, Default, PartialEq)]
pub enum Role {
    #[default]
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// State that lasts for one term as leader.
#[derive(Default)]
pub struct Leadership {
    pub progress: BTreeMap<String, Progress>,
    /// The index of this term's no-op.
    pub first_index: u64,
    /// The number of the latest round of heartbeats.
    pub round: u64,
    pub heartbeat_at: u64,
    pub writes: BTreeMap<u64, Sender<Outcome>>,
    pub reads: VecDeque<PendingRead>,
}

pub struct Node {
    pub config: Config,
    pub storage: Storage,
    pub machine: Machine,
    /// Milliseconds since the start, set by the event loop.
    pub now: u64,
    pub role: Role,
    pub leader: Option<String>,
    pub commit: u64,
    pub lead: Leadership,
    pub elections_started: u64,
    pub snapshots_installed: u64,
    votes: BTreeSet<String>,
    election_at: u64,
    leader_heard_at: u64,
    outbox: Vec<(String, Message)>,
}

impl Node {
    pub fn new(config: Config, storage: Storage) -> Self {
        let mut node = Self {
            machine: storage.snapshot.clone(),
            commit: storage.snapshot.index,
            config,
            storage,
            now: 0,
            role: Role::default(),
            leader: None,
            lead: Leadership::default(),
            elections_started: 0,
            snapshots_installed: 0,
            votes: BTreeSet::new(),
            election_at: 0,
            leader_heard_at: 0,
            outbox: Vec::new(),
        };
        node.reset_election_timer();
        node
    }

    /// Ends a batch of events. Messages leave only through this function, after the disk is up to date.
    pub fn flush(&mut self) -> io::Result<Vec<(String, Message)>> {
        self.storage.sync()?;
        if self.role == Role::Leader {
            self.advance_commit();
            self.replicate();
        }
        self.apply_committed();
        self.answer_reads();
        if self.machine.index - self.storage.snapshot.index >= self.config.snapshot_entries {
            self.compact();
            self.storage.sync()?;
        }
        Ok(mem::take(&mut self.outbox))
    }

    pub fn check_timers(&mut self) {
        if self.role == Role::Leader {
            let heard_at = self.quorum_value(self.now, |peer| peer.heard_at);
            if self.now - heard_at > 2 * self.config.election_ms.1 {
                self.become_follower();
            }
        } else if self.now >= self.election_at {
            self.campaign(Role::PreCandidate);
        }
    }

    pub fn receive(&mut self, Message { from, term, body }: Message) {
        if !self.config.peers.contains(&from) {
            return;
        }
        if term > self.storage.term {
            self.storage.set_ballot(term, None);
            self.become_follower();
        }
        if term < self.storage.term {
            return self.send(&from, Body::Outdated);
        }
        match body {
            Body::Outdated => {}
            Body::RequestPreVote { last_index, last_term } => self.on_request_pre_vote(&from, last_index, last_term),
            Body::RequestVote { last_index, last_term } => self.on_request_vote(&from, last_index, last_term),
            Body::PreVote => self.count_vote(from, Role::PreCandidate),
            Body::Vote => self.count_vote(from, Role::Candidate),
            Body::Append { prev_index, prev_term, entries, commit, round } => {
                self.follow(&from);
                let reply = self.on_append(prev_index, prev_term, entries, commit, round);
                self.send(&from, reply);
            }
            Body::Install { snapshot, round } => {
                self.follow(&from);
                let reply = self.on_install(snapshot, round);
                self.send(&from, reply);
            }
            Body::Accepted { matched, round } => self.on_accepted(&from, matched, round),
            Body::Rejected { retry_from, round } => self.on_rejected(&from, retry_from, round),
        }
    }

    pub fn send(&mut self, peer: &str, body: Body) {
        self.outbox.push((peer.into(), Message { from: self.config.id.clone(), term: self.storage.term, body }));
    }

    pub fn quorum(&self) -> usize {
        let voters = self.config.peers.len() + 1;
        voters / 2 + 1
    }

    fn reset_election_timer(&mut self) {
        let (min, max) = self.config.election_ms;
        self.election_at = self.now + min + RandomState::new().hash_one(self.now) % (max - min + 1);
    }

    fn become_follower(&mut self) {
        if self.role == Role::Leader {
            self.abandon_requests();
            self.lead = Leadership::default();
            self.reset_election_timer();
        }
        self.role = Role::Follower;
        self.leader = None;
    }

    fn follow(&mut self, leader: &str) {
        self.become_follower();
        self.leader = Some(leader.into());
        self.leader_heard_at = self.now;
        self.reset_election_timer();
    }

    /// Starts a pre-vote or a real election, depending on `role`.
    fn campaign(&mut self, role: Role) {
        self.role = role;
        self.leader = None;
        self.votes.clear();
        self.reset_election_timer();
        let (last_index, last_term) = (self.storage.last_index(), self.storage.last_term());
        let request = if role == Role::Candidate {
            self.elections_started += 1;
            self.storage.set_ballot(self.storage.term + 1, Some(self.config.id.clone()));
            Body::RequestVote { last_index, last_term }
        } else {
            Body::RequestPreVote { last_index, last_term }
        };
        for peer in self.config.peers.clone() {
            self.send(&peer, request.clone());
        }
        self.count_vote(self.config.id.clone(), role);
    }

    fn is_up_to_date(&self, last_index: u64, last_term: u64) -> bool {
        (last_term, last_index) >= (self.storage.last_term(), self.storage.last_index())
    }

    fn on_request_pre_vote(&mut self, candidate: &str, last_index: u64, last_term: u64) {
        let leader_is_alive = self.leader.is_some() && self.now < self.leader_heard_at + self.config.election_ms.0;
        if self.role != Role::Leader && !leader_is_alive && self.is_up_to_date(last_index, last_term) {
            self.send(candidate, Body::PreVote);
        }
    }

    fn on_request_vote(&mut self, candidate: &str, last_index: u64, last_term: u64) {
        let is_free = self.storage.vote.as_ref().is_none_or(|vote| vote == candidate);
        if is_free && self.is_up_to_date(last_index, last_term) {
            self.storage.set_ballot(self.storage.term, Some(candidate.into()));
            self.reset_election_timer();
            self.send(candidate, Body::Vote);
        }
    }

    fn count_vote(&mut self, voter: String, role: Role) {
        if self.role != role {
            return;
        }
        self.votes.insert(voter);
        if self.votes.len() >= self.quorum() {
            if role == Role::PreCandidate { self.campaign(Role::Candidate) } else { self.become_leader() }
        }
    }

    fn become_leader(&mut self) {
        self.role = Role::Leader;
        self.leader = Some(self.config.id.clone());
        let first_index = self.append(Command::Noop);
        let progress = self.config.peers.iter().map(|peer| (peer.clone(), Progress::new(first_index, self.now)));
        self.lead = Leadership { progress: progress.collect(), first_index, ..Leadership::default() };
    }
}
