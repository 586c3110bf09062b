//! Calls Raft for one event at a time, so that raft.rs needs no threads and no locks.

use std::sync::{LazyLock, Mutex};
use std::time::Instant;

use serde_json::{Value, json};

use super::settings::optional;
use super::simulation;
use crate::raft::Raft;

static RAFT: LazyLock<Mutex<Raft>> = LazyLock::new(|| Mutex::new(Raft::new()));

/// Creates the Raft, which recovers its state.
pub fn start() {
    LazyLock::force(&RAFT);
}

/// A panic ends the process (Cargo.toml), because it leaves Raft's state or the journal half updated.
pub fn event<T>(handler: impl FnOnce(&mut Raft) -> T) -> T {
    handler(&mut RAFT.lock().unwrap())
}

/// Milliseconds on a clock that never goes back.
pub fn now() -> f64 {
    static START: LazyLock<Instant> = LazyLock::new(Instant::now);
    if simulation::is_on() {
        return simulation::now();
    }
    START.elapsed().as_secs_f64() * 1000.0
}

/// Prints an optional trace line (docs/reference/trace.md): `trace("leader", json!({ "term": 8 }))`.
pub fn trace(kind: &str, fields: Value) {
    if optional("RAFT_TRACE", "off") == "on" {
        let fields = fields.as_object().expect("the fields of a trace line must be an object");
        let rest: String = fields.iter().map(|(name, value)| format!(",{}:{value}", json!(name))).collect();
        println!(r#"{{"raft":"{kind}"{rest}}}"#);
    }
}
