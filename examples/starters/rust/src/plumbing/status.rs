//! The response to GET /status (docs/reference/contract.md).

use serde::Serialize;
use serde_json::{Value, json};

use super::ME;
use crate::raft::Raft;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

/// Labs 2 and 5 fill in the fields after `leader`.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub role: Role,
    pub term: u64,
    pub leader: Option<String>,
    pub last_log_index: Option<usize>,
    pub commit_index: Option<usize>,
    pub applied_index: Option<usize>,
    pub applied_hash: Option<String>,
    pub snapshot_index: Option<usize>,
    pub snapshots_installed: Option<usize>,
}

/// Completes Raft's status with the node's name, features and configuration.
pub fn report(raft: &Raft) -> Value {
    let status = raft.status();
    let mut body = json!(status);
    body.as_object_mut().unwrap().retain(|name, value| name == "leader" || !value.is_null());
    body["id"] = json!(*ME);
    body["features"] = json!(Raft::FEATURES);
    if Raft::FEATURES.contains(&"membership") {
        let config = raft.membership();
        body["voters"] = json!(config.voters);
        body["learners"] = json!(config.learners);
        body["configIndex"] = json!(config.index);
        let is_outgoing = config.joint.is_some_and(|joint| joint.outgoing.contains(&*ME));
        if status.role == Role::Follower && !config.voters.contains(&*ME) && !is_outgoing {
            body["role"] = json!(if config.learners.contains(&*ME) { "learner" } else { "idle" });
        }
    }
    body
}
