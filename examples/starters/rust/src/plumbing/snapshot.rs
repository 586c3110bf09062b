//! A snapshot and its contents (lab 5).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{Configuration, Outcome, Registers};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Snapshot {
    pub index: usize,
    pub term: u64,
    /// An encoded `State`.
    pub data: String,
    /// Leave it at its default until lab 6.
    pub configuration: Configuration,
}

/// A client's latest command, and its result.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Session {
    pub sequence: u64,
    pub result: Outcome,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct State {
    pub registers: Registers,
    pub sessions: BTreeMap<String, Session>,
}

impl State {
    /// Returns ASCII text, so that `len()` counts characters, as the offset of a chunk does.
    pub fn encode(&self) -> String {
        let mut data = String::new();
        for unit in json!(self).to_string().encode_utf16() {
            match u8::try_from(unit) {
                Ok(byte) if byte.is_ascii() => data.push(byte.into()),
                _ => data += &format!("\\u{unit:04x}"),
            }
        }
        data
    }

    #[track_caller]
    pub fn decode(data: &str) -> State {
        serde_json::from_str(data).expect("the data must be a complete snapshot")
    }
}
