//! Log replication, commitment and snapshots.

use crate::machine::{Command, Entry, Machine};
use crate::message::Body;
use crate::raft::Node;

const MAX_BATCH: usize = 32;
const MAX_IN_FLIGHT: u64 = 256;

/// The leader's view of one follower.
#[derive(Default)]
pub struct Progress {
    next: u64,
    matched: u64,
    /// Whether the leader still seeks the end of the common log with empty appends, instead of pipelining entries.
    probing: bool,
    snapshot_allowed_at: u64,
    pub round: u64,
    pub heard_at: u64,
}

impl Progress {
    pub fn new(next: u64, now: u64) -> Self {
        Self { next, probing: true, heard_at: now, ..Self::default() }
    }

    fn has_room(&self) -> bool {
        !self.probing && self.next - self.matched <= MAX_IN_FLIGHT
    }
}

impl Node {
    pub fn append(&mut self, command: Command) -> u64 {
        let index = self.storage.last_index() + 1;
        self.storage.put_entry(index, Entry { term: self.storage.term, command });
        index
    }

    /// Returns the highest value that a majority has reached, given the leader's own value.
    pub fn quorum_value(&self, own: u64, value: impl Fn(&Progress) -> u64) -> u64 {
        let mut values: Vec<u64> = self.lead.progress.values().map(value).chain([own]).collect();
        values.sort_unstable();
        values[values.len() - self.quorum()]
    }

    pub fn advance_commit(&mut self) {
        let index = self.quorum_value(self.storage.last_index(), |peer| peer.matched);
        if index > self.commit && self.storage.term_at(index) == Some(self.storage.term) {
            self.commit = index;
        }
    }

    /// Sends new entries, and a round of heartbeats when one is due or a read needs one.
    pub fn replicate(&mut self) {
        let read_waits = self.lead.reads.back().is_some_and(|read| read.round > self.lead.round);
        let heartbeat = read_waits || self.now >= self.lead.heartbeat_at;
        if heartbeat {
            self.lead.round += 1;
            self.lead.heartbeat_at = self.now + self.config.heartbeat_ms;
        }
        for name in self.config.peers.clone() {
            let peer = &self.lead.progress[&name];
            if heartbeat || (peer.has_room() && peer.next <= self.storage.last_index()) {
                self.send_append(&name);
            }
        }
    }

    fn send_append(&mut self, name: &str) {
        let Some(peer) = self.lead.progress.get_mut(name) else { return };
        let (snapshot, round) = (&self.storage.snapshot, self.lead.round);
        if peer.next <= snapshot.index {
            peer.next = snapshot.index + 1;
            peer.probing = true;
            // Only a responsive follower gets a snapshot, and repeats are spaced out.
            if self.now >= peer.snapshot_allowed_at && self.now - peer.heard_at <= self.config.heartbeat_ms {
                peer.snapshot_allowed_at = self.now + self.config.election_ms.0;
                return self.send(name, Body::Install { snapshot: snapshot.clone(), round });
            }
        }
        let prev_index = peer.next - 1;
        let prev_term = self.storage.term_at(prev_index).expect("the next index lies within the log");
        let limit = if peer.has_room() { MAX_BATCH } else { 0 };
        let entries: Vec<Entry> = self.storage.entries_from(peer.next).iter().take(limit).cloned().collect();
        peer.next += entries.len() as u64;
        self.send(name, Body::Append { prev_index, prev_term, entries, commit: self.commit, round });
    }

    /// Notes that a follower has replied. Returns `None` unless this node leads.
    fn heard_from(&mut self, name: &str, round: u64) -> Option<&mut Progress> {
        let peer = self.lead.progress.get_mut(name)?;
        peer.heard_at = self.now;
        peer.round = peer.round.max(round);
        Some(peer)
    }

    pub fn on_accepted(&mut self, name: &str, matched: u64, round: u64) {
        let Some(peer) = self.heard_from(name, round) else { return };
        peer.matched = peer.matched.max(matched);
        peer.next = peer.next.max(matched + 1);
        if peer.next == peer.matched + 1 {
            peer.probing = false;
        }
    }

    pub fn on_rejected(&mut self, name: &str, retry_from: u64, round: u64) {
        let (now, compacted) = (self.now, self.storage.snapshot.index);
        let Some(peer) = self.heard_from(name, round) else { return };
        let next = retry_from.max(peer.matched + 1);
        let awaits_snapshot = next <= compacted && now < peer.snapshot_allowed_at;
        if next < peer.next && !awaits_snapshot {
            peer.next = next;
            peer.probing = true;
            self.send_append(name);
        }
    }

    pub fn on_append(&mut self, prev_index: u64, prev_term: u64, entries: Vec<Entry>, commit: u64, round: u64) -> Body {
        // Entries within the snapshot are committed, and therefore equal to the leader's.
        let compacted = self.storage.snapshot.index;
        if prev_index > compacted && self.storage.term_at(prev_index) != Some(prev_term) {
            return Body::Rejected { retry_from: self.retry_point(prev_index), round };
        }
        let matched = prev_index + entries.len() as u64;
        for (index, entry) in (prev_index + 1..).zip(entries) {
            if index > compacted && self.storage.term_at(index) != Some(entry.term) {
                self.storage.put_entry(index, entry);
            }
        }
        self.commit = self.commit.max(commit.min(matched));
        Body::Accepted { matched, round }
    }

    /// Returns the end of a log that is too short, or else the first uncommitted index of the conflicting term.
    fn retry_point(&self, conflict: u64) -> u64 {
        let Some(term) = self.storage.term_at(conflict) else { return self.storage.last_index() + 1 };
        (self.commit + 1..conflict).find(|&index| self.storage.term_at(index) == Some(term)).unwrap_or(conflict)
    }

    pub fn on_install(&mut self, snapshot: Machine, round: u64) -> Body {
        let matched = snapshot.index;
        if snapshot.index > self.commit {
            self.commit = snapshot.index;
            self.machine = snapshot.clone();
            self.storage.set_snapshot(snapshot);
            self.snapshots_installed += 1;
        }
        Body::Accepted { matched, round }
    }

    pub fn compact(&mut self) {
        if self.machine.index > self.storage.snapshot.index {
            self.storage.set_snapshot(self.machine.clone());
        }
    }
}
