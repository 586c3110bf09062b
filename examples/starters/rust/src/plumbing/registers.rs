//! The state machine that Raft replicates: a map from keys to strings.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Command {
    pub op: Op,
    pub key: String,
    pub value: String,
    /// Present if the client may retry the command (lab 5).
    pub client_id: Option<String>,
    /// The client's number for the command, or 0 without a `client_id`.
    pub sequence: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Op {
    Write,
    Cas { from: Option<String> },
}

/// The result of a read or a command, for the client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Outcome(pub(super) Value);

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Registers {
    values: BTreeMap<String, String>,
    /// A hash of all applied commands, so that the lab can compare the nodes.
    pub hash: String,
}

impl Registers {
    pub fn read(&self, key: &str) -> Outcome {
        Outcome(json!({ "value": self.values.get(key) }))
    }

    /// Executes a write or a compare-and-set.
    pub fn apply(&mut self, command: &Command) -> Outcome {
        let mut hasher = DefaultHasher::new();
        (&self.hash, &command.key, &command.value).hash(&mut hasher);
        self.hash = format!("{:016x}", hasher.finish());
        let current = self.values.get(&command.key);
        let result = match &command.op {
            Op::Write => json!({}),
            Op::Cas { from } if from.as_ref() == current => json!({ "swapped": true }),
            Op::Cas { .. } => return Outcome(json!({ "swapped": false, "value": current })),
        };
        self.values.insert(command.key.clone(), command.value.clone());
        Outcome(result)
    }

    /// Returns a copy of the whole state.
    pub fn dump(&self) -> Registers {
        self.clone()
    }

    pub fn restore(&mut self, dump: Registers) {
        *self = dump;
    }
}
