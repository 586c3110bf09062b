//! The members of the cluster (lab 6).

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// A configuration without an index, as in a log entry or an operator's request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Members {
    pub voters: BTreeSet<String>,
    pub learners: BTreeSet<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub joint: Option<Joint>,
}

impl Members {
    /// The configuration that these members form in the entry with this index.
    pub fn at(&self, index: usize) -> Configuration {
        let Members { voters, learners, joint } = self.clone();
        Configuration { index, voters, learners, joint }
    }
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Configuration {
    pub index: usize,
    pub voters: BTreeSet<String>,
    pub learners: BTreeSet<String>,
    pub joint: Option<Joint>,
}

/// The old voters during joint consensus.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Joint {
    pub outgoing: BTreeSet<String>,
}
