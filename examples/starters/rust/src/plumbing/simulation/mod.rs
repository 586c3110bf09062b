//! Runs one life of a node in the lab's virtual time (docs/reference/simulation-protocol.md). It reads events from
//! standard input, and prints their effects instead of using the network and the disk.

mod fields;
mod system;
mod tracer;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;
use std::{io, mem, slice};

use serde::Deserialize;
use serde_json::{Value, from_value, json};

use super::events::{self, event};
use super::http::Response;
use super::registers::Op;
use super::rpc::{Callback, response_to};
use super::{Client, Command, Record, status};
use crate::raft::Raft;
use tracer::Tracer;

/// What comes before this character in the output is an ordinary print.
const RESPONSE_MARK: char = '\x1e';

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Start {
    id: String,
    voters: Vec<String>,
    nodes: Vec<String>,
    heartbeat_ms: f64,
    election_ms: [f64; 2],
    snapshot_entries: usize,
    seed: u64,
    journal: Vec<Record>,
    trace: bool,
}

#[derive(Default)]
struct Node {
    now: f64,
    effects: Vec<Value>,
    calls: BTreeMap<u64, Callback>,
    last_id: u64,
    waiting: BTreeSet<u64>,
    tracer: Option<Tracer>,
}

static START: OnceLock<Start> = OnceLock::new();

thread_local! {
    static NODE: RefCell<Node> = RefCell::default();
}

/// Returns when the lab stops the node. It starts a new process for the next.
pub fn run() -> io::Result<()> {
    system::print_stack_at_failure();
    for line in io::stdin().lines() {
        let input: Value = serde_json::from_str(&line?)?;
        if input["event"] == "stop" {
            break;
        }
        NODE.with_borrow_mut(|node| node.now = input["now"].as_f64().unwrap_or_default());
        handle(input)?;
        let response = NODE.with_borrow_mut(|node| {
            let mut response = json!({ "effects": mem::take(&mut node.effects) });
            if let Some(tracer) = &mut node.tracer {
                response["trace"] = tracer.take(node.now);
            }
            format!("{RESPONSE_MARK}{response}\n")
        });
        print!("{response}");
    }
    Ok(())
}

fn handle(mut input: Value) -> io::Result<()> {
    let id = input["client"].as_u64().unwrap_or_default();
    let new_client = || {
        NODE.with_borrow_mut(|node| node.waiting.insert(id));
        Client::simulated(id)
    };
    match input["event"].take().as_str().unwrap_or_default() {
        "start" => start(from_value(input)?),
        "tick" => event(Raft::tick),
        "request" => emit(json!({ "effect": "respond", "message": response_to(&input["message"])? })),
        "response" => {
            let re = input["message"]["re"].as_u64().unwrap_or_default();
            if let Some(callback) = NODE.with_borrow_mut(|node| node.calls.remove(&re)) {
                callback(input["message"].take())?;
            }
        }
        "write" => {
            let command = command_of(input["command"].take())?;
            event(|raft| raft.on_write(command, new_client()));
        }
        "read" => {
            let key = from_value(input["key"].take())?;
            event(|raft| raft.on_read(key, new_client()));
        }
        "change" => {
            let members = from_value(input["members"].take())?;
            let index = input["expectedIndex"].as_u64().map_or(usize::MAX, |index| index as usize);
            event(|raft| raft.on_change(members, index, new_client()));
        }
        "status" => new_client().respond(Response::new(200, event(|raft| status::report(raft)))),
        "membership" => new_client().respond(event(|raft| raft.membership())),
        "snapshot" => {
            event(Raft::take_snapshot);
            new_client().respond(Response::new(202, json!({})));
        }
        "timeout" => Client::simulated(id).maybe(),
        unknown => return Err(io::Error::other(format!("unknown event: {unknown}"))),
    }
    Ok(())
}

fn start(start: Start) {
    let start = START.get_or_init(|| start);
    fastrand::seed(start.seed);
    NODE.with_borrow_mut(|node| node.tracer = start.trace.then(Tracer::default));
    trace_records(&start.journal);
    events::start();
}

fn command_of(mut fields: Value) -> serde_json::Result<Command> {
    if fields["op"] == "cas" {
        fields["op"] = json!(Op::Cas { from: from_value(fields["from"].take())? });
    }
    fields["sequence"] = json!(fields["sequence"].as_u64().unwrap_or_default());
    from_value(fields)
}

fn emit(mut effect: Value) {
    NODE.with_borrow_mut(|node| {
        if node.tracer.is_some() {
            effect["stack"] = json!(tracer::own_stack());
        }
        node.effects.push(effect);
    });
}

fn trace_records(records: &[Record]) {
    NODE.with_borrow_mut(|node| {
        if let Some(tracer) = &mut node.tracer {
            records.iter().for_each(|record| tracer.see(record));
        }
    });
}

// The rest of the plumbing calls the functions below instead of doing I/O.

pub fn is_on() -> bool {
    START.get().is_some()
}

/// Returns the value that a variable of the environment would have in real time.
pub fn setting(name: &str) -> Option<String> {
    let start = START.get()?;
    Some(match name {
        "RAFT_ID" => start.id.clone(),
        "RAFT_VOTERS" => start.voters.join(","),
        "RAFT_PEERS" => start.nodes.join("=,") + "=",
        "RAFT_HEARTBEAT_MS" => start.heartbeat_ms.to_string(),
        "RAFT_ELECTION_MS" => format!("{}-{}", start.election_ms[0], start.election_ms[1]),
        "RAFT_SNAPSHOT_ENTRIES" => start.snapshot_entries.to_string(),
        _ => return None,
    })
}

pub fn now() -> f64 {
    NODE.with_borrow(|node| node.now)
}

pub(super) fn send(peer: &str, mut message: Value, callback: Callback) {
    NODE.with_borrow_mut(|node| {
        node.last_id += 1;
        node.calls.insert(node.last_id, callback);
        message["id"] = json!(node.last_id);
    });
    emit(json!({ "effect": "send", "to": peer, "message": message }));
}

pub fn is_waiting(client: u64) -> bool {
    NODE.with_borrow(|node| node.waiting.contains(&client))
}

pub fn reply(client: u64, Response { status, body, .. }: Response) {
    if NODE.with_borrow_mut(|node| node.waiting.remove(&client)) {
        emit(json!({ "effect": "reply", "client": client, "status": status, "body": body }));
    }
}

pub fn open_journal() -> Vec<Record> {
    flush();
    START.get().map(|start| start.journal.clone()).unwrap_or_default()
}

pub fn append(record: &Record) {
    trace_records(slice::from_ref(record));
    emit(json!({ "effect": "append", "record": record }));
}

pub fn flush() {
    emit(json!({ "effect": "flush" }));
}

pub fn rewrite(records: &[Record]) {
    trace_records(records);
    emit(json!({ "effect": "rewrite", "records": records }));
}
