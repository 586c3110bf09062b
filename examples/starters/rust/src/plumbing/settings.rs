//! The settings that the lab passes in the environment (docs/reference/contract.md).

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::str::FromStr;
use std::sync::LazyLock;

use super::simulation;

pub static ME: LazyLock<String> = LazyLock::new(|| required("RAFT_ID"));
/// The initial voters, including this node. Empty for a node that waits to be added.
pub static VOTERS: LazyLock<BTreeSet<String>> =
    LazyLock::new(|| optional("RAFT_VOTERS", "").split_terminator(',').map(String::from).collect());
pub static HEARTBEAT_MS: LazyLock<f64> = LazyLock::new(|| number(&optional("RAFT_HEARTBEAT_MS", "50")));
pub static ELECTION_MIN_MS: LazyLock<f64> = LazyLock::new(|| number(&election_range().0));
pub static ELECTION_MAX_MS: LazyLock<f64> = LazyLock::new(|| number(&election_range().1));
pub static SNAPSHOT_ENTRIES: LazyLock<usize> =
    LazyLock::new(|| number(&optional("RAFT_SNAPSHOT_ENTRIES", "100")));

/// Every node that may ever join, with the address at which this node dials it.
pub static ADDRESSES: LazyLock<BTreeMap<String, String>> =
    LazyLock::new(|| required("RAFT_PEERS").split(',').map(|peer| pair(peer, '=')).collect());

pub fn required(name: &str) -> String {
    setting(name).unwrap_or_else(|| panic!("{name} is not set: start the node with raft-lab"))
}

pub fn optional(name: &str, default: &str) -> String {
    setting(name).unwrap_or_else(|| default.into())
}

fn setting(name: &str) -> Option<String> {
    simulation::setting(name).or_else(|| env::var(name).ok())
}

fn election_range() -> (String, String) {
    pair(&optional("RAFT_ELECTION_MS", "150-300"), '-')
}

fn pair(text: &str, separator: char) -> (String, String) {
    let Some((left, right)) = text.split_once(separator) else {
        panic!("the setting {text:?} must contain {separator:?}")
    };
    (left.into(), right.into())
}

fn number<T: FromStr>(text: &str) -> T {
    text.parse().unwrap_or_else(|_| panic!("the setting {text:?} must be a number"))
}
