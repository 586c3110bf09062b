//! One-way messages between peers. Any message may be lost, and a reconnection may reorder messages.

use crate::codec::{Codec, codec};
use crate::machine::{Entry, Machine};

pub struct Message {
    pub from: String,
    /// The sender's current term, even in a pre-vote.
    pub term: u64,
    pub body: Body,
}
codec!(struct Message { from, term, body });

/// Replies echo the leader's `round`, which shows how recent an acknowledgement is.
#[derive(Clone)]
pub enum Body {
    Outdated,
    RequestPreVote { last_index: u64, last_term: u64 },
    PreVote,
    RequestVote { last_index: u64, last_term: u64 },
    Vote,
    Append { prev_index: u64, prev_term: u64, entries: Vec<Entry>, commit: u64, round: u64 },
    Install { snapshot: Machine, round: u64 },
    Accepted { matched: u64, round: u64 },
    Rejected { retry_from: u64, round: u64 },
}
codec!(enum Body {
    0 => Outdated {},
    1 => RequestPreVote { last_index, last_term },
    2 => PreVote {},
    3 => RequestVote { last_index, last_term },
    4 => Vote {},
    5 => Append { prev_index, prev_term, entries, commit, round },
    6 => Install { snapshot, round },
    7 => Accepted { matched, round },
    8 => Rejected { retry_from, round },
});
