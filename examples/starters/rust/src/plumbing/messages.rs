//! The requests and responses between nodes (docs/reference/rpc.md). Set `from` to `ME.clone()`.

use serde::ser::SerializeMap;
use serde::{Deserialize, Serialize, Serializer};

use super::{Command, Configuration, Members};

/// A log entry has a command, a configuration, or neither (a no-op).
#[derive(Clone, Debug, Default, Deserialize)]
pub struct Entry {
    pub term: u64,
    pub command: Option<Command>,
    pub configuration: Option<Members>,
}

impl Serialize for Entry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_map(Some(2))?;
        fields.serialize_entry("term", &self.term)?;
        match &self.configuration {
            Some(members) => fields.serialize_entry("configuration", members)?,
            None => fields.serialize_entry("command", &self.command)?,
        }
        fields.end()
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub struct RequestVote {
    pub from: String,
    pub term: u64,
    pub last_log_index: usize,
    pub last_log_term: u64,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct VoteResponse {
    pub term: u64,
    pub vote_granted: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub struct AppendEntries {
    pub from: String,
    pub term: u64,
    pub prev_log_index: usize,
    pub prev_log_term: u64,
    pub entries: Vec<Entry>,
    pub leader_commit: usize,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AppendResponse {
    pub term: u64,
    pub success: bool,
    /// After a rejection, the index from which the leader should resend.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_from: Option<usize>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub struct InstallSnapshot {
    pub from: String,
    pub term: u64,
    pub last_included_index: usize,
    pub last_included_term: u64,
    pub offset: usize,
    pub data: String,
    pub done: bool,
    /// `None` until lab 6.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub configuration: Option<Configuration>,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SnapshotResponse {
    pub term: u64,
    /// If the chunk was not accepted, the offset at which the leader should continue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_offset: Option<usize>,
}
