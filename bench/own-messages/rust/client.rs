//! Client requests. Writes go through the log, and reads use ReadIndex (thesis §6.4).

use std::sync::mpsc::Sender;

use crate::machine::{Answer, Command};
use crate::raft::{Node, Role};

pub enum Outcome {
    Ok(Answer),
    /// The request has not taken effect, and never will.
    NotLeader(Option<String>),
    Maybe,
}

pub struct PendingRead {
    key: String,
    /// The entry that must be applied before the answer.
    index: u64,
    /// The round of heartbeats that a majority must acknowledge before the answer.
    pub round: u64,
    reply: Sender<Outcome>,
}

impl Node {
    pub fn submit(&mut self, command: Command, reply: Sender<Outcome>) {
        if self.role != Role::Leader {
            let _ = reply.send(Outcome::NotLeader(self.leader.clone()));
        } else if let Command::Read { key } = command {
            let index = self.commit.max(self.lead.first_index);
            self.lead.reads.push_back(PendingRead { key, index, round: self.lead.round + 1, reply });
        } else {
            let index = self.append(command);
            self.lead.writes.insert(index, reply);
        }
    }

    pub fn apply_committed(&mut self) {
        while self.machine.index < self.commit {
            let index = self.machine.index + 1;
            let answer = self.machine.apply(&self.storage.entries_from(index)[0]);
            if let Some(reply) = self.lead.writes.remove(&index) {
                let _ = reply.send(Outcome::Ok(answer));
            }
        }
    }

    pub fn answer_reads(&mut self) {
        if self.role != Role::Leader {
            return;
        }
        let (confirmed, applied) = (self.quorum_value(self.lead.round, |peer| peer.round), self.machine.index);
        while let Some(read) = self.lead.reads.pop_front_if(|read| read.round <= confirmed && read.index <= applied) {
            let _ = read.reply.send(Outcome::Ok(Answer::Value(self.machine.read(&read.key))));
        }
    }

    /// Answers all waiting clients when the leadership ends.
    pub fn abandon_requests(&mut self) {
        for reply in self.lead.writes.values() {
            let _ = reply.send(Outcome::Maybe);
        }
        for read in &self.lead.reads {
            let _ = read.reply.send(Outcome::NotLeader(None));
        }
    }
}
