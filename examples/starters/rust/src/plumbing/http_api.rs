//! The HTTP API (docs/reference/contract.md). It validates each request, and passes it to Raft.

use std::collections::BTreeSet;
use std::io;

use percent_encoding::percent_decode_str;
use serde::Deserialize;
use serde_json::json;

use super::client::call;
use super::events::event;
use super::http::{Request, Response, serve_connection};
use super::registers::{Command, Op};
use super::settings::{ADDRESSES, optional, required};
use super::{Members, server, status};
use crate::raft::Raft;

const VALUE_BYTES_MAX: usize = 64 * 1024;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Put {
    value: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CompareAndSet {
    // The field is required, although it may be null.
    #[serde(deserialize_with = "Option::deserialize")]
    from: Option<String>,
    to: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Change {
    voters: Vec<String>,
    learners: Vec<String>,
}

pub fn serve_clients() -> io::Result<()> {
    server::serve(&required("RAFT_LISTEN_CLIENT"), |stream| serve_connection(stream, route))
}

fn route(request: &Request) -> Result<Response, Response> {
    let path: Vec<&str> = request.path.split('/').skip(1).collect();
    match (request.method.as_str(), path.as_slice()) {
        ("GET" | "HEAD", ["status"]) => Ok(Response::new(200, event(|raft| status::report(raft)))),
        ("GET" | "HEAD", ["registers", key]) => {
            let key = key_of(key)?;
            Ok(call(|raft, client| raft.on_read(key, client)))
        }
        ("PUT", ["registers", key]) => submit(request, Op::Write, key_of(key)?, request.json::<Put>()?.value),
        ("POST", ["registers", key, "cas"]) => {
            let key = key_of(key)?;
            let CompareAndSet { from, to } = request.json()?;
            submit(request, Op::Cas { from: from.map(value_of).transpose()? }, key, to)
        }
        ("POST", ["snapshot"]) => {
            authorize(request)?;
            require("snapshot")?;
            event(Raft::take_snapshot);
            Ok(Response::new(202, json!({})))
        }
        ("GET" | "HEAD", ["membership"]) => {
            require("membership")?;
            Ok(event(|raft| raft.membership()).into())
        }
        ("PUT", ["membership"]) => change(request),
        (method, ["status" | "snapshot" | "membership"] | ["registers", _] | ["registers", _, "cas"]) => {
            Err(Response::problem(405, "method-not-allowed", &format!("this route does not allow {method}")))
        }
        _ => Err(Response::problem(404, "not-found", &format!("there is no {} here", request.path))),
    }
}

fn submit(request: &Request, op: Op, key: String, value: String) -> Result<Response, Response> {
    let mut command = Command { op, key, value: value_of(value)?, client_id: None, sequence: 0 };
    if let Some(header) = request.header("idempotency-key") {
        let invalid =
            || Response::bad_request("Idempotency-Key must be a client and a number, such as c7/42");
        let (id, sequence) = header.rsplit_once('/').filter(|(id, _)| !id.is_empty()).ok_or_else(invalid)?;
        command.client_id = Some(id.into());
        command.sequence = number_of(sequence).ok_or_else(invalid)?;
    }
    Ok(call(|raft, client| raft.on_write(command, client)))
}

fn change(request: &Request) -> Result<Response, Response> {
    authorize(request)?;
    require("membership")?;
    let problem =
        |status, kind| Response::problem(status, kind, "If-Match must have the ETag of GET /membership");
    let etag = request.header("if-match").ok_or_else(|| problem(428, "precondition-required"))?;
    let members = members_of(request.json()?)?;
    let index = etag.strip_prefix('"').and_then(|rest| number_of(rest.strip_suffix('"')?));
    let index = index.ok_or_else(|| problem(412, "stale-configuration"))?;
    Ok(call(|raft, client| raft.on_change(members, index as usize, client)))
}

fn authorize(request: &Request) -> Result<(), Response> {
    let token = optional("RAFT_CLUSTER_TOKEN", "");
    let given = request.header("authorization").and_then(|text| text.strip_prefix("Bearer ")).unwrap_or("");
    // Compare all bytes, so that the response time does not reveal a matching prefix.
    let difference = given.bytes().zip(token.bytes()).fold(0, |bits, (a, b)| bits | (a ^ b));
    if token.is_empty() || given.len() != token.len() || difference != 0 {
        return Err(Response::problem(401, "unauthorized", "the request needs the cluster's token"));
    }
    Ok(())
}

fn require(feature: &str) -> Result<(), Response> {
    if Raft::FEATURES.contains(&feature) {
        return Ok(());
    }
    Err(Response::problem(501, "unsupported", &format!("this node does not list the feature {feature}")))
}

fn key_of(part: &str) -> Result<String, Response> {
    let key = percent_decode_str(part).decode_utf8_lossy();
    let is_key = key.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    if is_key && (1..=256).contains(&key.len()) && key != "." && key != ".." {
        return Ok(key.into_owned());
    }
    Err(Response::bad_request("a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or .."))
}

fn value_of(value: String) -> Result<String, Response> {
    if value.len() <= VALUE_BYTES_MAX {
        return Ok(value);
    }
    Err(Response::problem(413, "too-large", &format!("a value has at most {VALUE_BYTES_MAX} bytes")))
}

fn number_of(digits: &str) -> Option<u64> {
    digits.parse().ok().filter(|_| digits.len() <= 15 && !digits.starts_with('+'))
}

fn members_of(Change { voters, learners }: Change) -> Result<Members, Response> {
    if voters.is_empty() {
        return Err(Response::bad_request("there must be at least one voter"));
    }
    let mut seen = BTreeSet::new();
    if !voters.iter().chain(&learners).all(|name| ADDRESSES.contains_key(name) && seen.insert(name)) {
        return Err(Response::bad_request("each name must be in RAFT_PEERS, and appear only once"));
    }
    Ok(Members { voters: BTreeSet::from_iter(voters), learners: BTreeSet::from_iter(learners), joint: None })
}
