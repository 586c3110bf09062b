//! Records what an event has changed in Raft's state. The lab asks for this after a failure.

use std::backtrace::Backtrace;
use std::collections::BTreeMap;
use std::thread;

use serde_json::{Value, json};

use super::{NODE, fields};
use crate::plumbing::Record;
use crate::plumbing::events::event;

/// Raft's fields may have any names. So `changes` takes the vote and the last term of the log from the
/// journal, and the rest from `status`.
#[derive(Default)]
pub struct Tracer {
    vote: Option<String>,
    last_term: u64,
    reported: BTreeMap<&'static str, String>,
    printed_fields: String,
}

impl Tracer {
    pub fn see(&mut self, record: &Record) {
        match record {
            Record::Term { voted_for, .. } => self.vote = voted_for.clone(),
            Record::Entries { entries, .. } => self.last_term = entries.last().map_or(0, |entry| entry.term),
            Record::Snapshot(_) => self.last_term = 0,
        }
    }

    /// Returns the trace of the event that has just ended.
    pub fn take(&mut self, now: f64) -> Value {
        // On another thread, `status` cannot use up the random numbers of later events.
        let ask = move || {
            NODE.with_borrow_mut(|node| node.now = now);
            event(|raft| (raft.status(), fields::print(raft)))
        };
        let (status, printed) = thread::spawn(ask).join().expect("a panic ends the process");
        let snapshot = status.snapshot_index.unwrap_or(0);
        let length = status.last_log_index.map(|last| last.saturating_sub(snapshot));
        let state = [
            ("term", Some(status.term.to_string())),
            ("vote", Some(self.vote.clone().unwrap_or_default())),
            ("role", Some(format!("{:?}", status.role))),
            ("log", length.map(|length| format!("{length} {}", self.last_term))),
            ("snapshot", status.snapshot_index.map(|index| index.to_string())),
            ("commit", status.commit_index.map(|index| index.to_string())),
        ];
        let mut changes = Vec::new();
        for (variable, value) in state {
            let Some(value) = value.filter(|value| self.reported.get(variable) != Some(value)) else {
                continue;
            };
            // Empty stacks stand for the start and the end of the event.
            changes.push(json!({ "variable": variable, "value": value, "since": "", "stack": "" }));
            self.reported.insert(variable, value);
        }
        let mut trace = json!({ "changes": changes });
        if let Some(printed) = printed.filter(|printed| *printed != self.printed_fields) {
            trace["fields"] = fields::parse(&printed);
            self.printed_fields = printed;
        }
        trace
    }
}

/// Lists the lines outside the plumbing and the standard library that are running, the innermost first.
pub fn own_stack() -> String {
    let stack = Backtrace::force_capture().to_string();
    let lines = stack.lines().filter_map(|line| line.trim().strip_prefix("at "));
    lines
        .filter(|line| !line.contains("src/plumbing/") && !line.contains("/library/"))
        .collect::<Vec<_>>()
        .join(" ")
}
