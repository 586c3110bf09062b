//! The routes of the client API.

use std::sync::mpsc::{self, Sender};
use std::time::Duration;

use crate::Event;
use crate::client::Outcome;
use crate::http::Request;
use crate::json::{self, quote};
use crate::machine::{Answer, Command};
use crate::raft::{Node, Role};

const MAX_VALUE: usize = 65_536;
const PATIENCE: Duration = Duration::from_secs(5);

/// A status code and a JSON body.
type Response = (u16, String);

#[derive(Clone)]
pub struct Api {
    pub events: Sender<Event>,
    pub token: String,
}

impl Api {
    pub fn handle(&self, request: &Request) -> Result<Response, Response> {
        let segments: Vec<&str> = request.path.split('/').skip(1).collect();
        let authorized = request.header("authorization").strip_prefix("Bearer ") == Some(&self.token);
        match (request.method.as_str(), segments.as_slice()) {
            ("GET", ["status"]) => Ok((200, self.ask(Event::Status)?)),
            ("GET", ["registers", key]) => self.execute(Command::Read { key: parse_key(key)? }),
            ("PUT", ["registers", key]) => {
                let (key, [value]) = (parse_key(key)?, parse_body(request, ["value"])?);
                self.execute(Command::Write { key, value: value.ok_or_else(bad_request)? })
            }
            ("POST", ["registers", key, "cas"]) => {
                let (key, [from, to]) = (parse_key(key)?, parse_body(request, ["from", "to"])?);
                self.execute(Command::Cas { key, from, to: to.ok_or_else(bad_request)? })
            }
            ("POST", ["snapshot" | "leader"]) | ("PUT", ["membership"]) if !authorized => {
                Err(problem(401, "unauthorized"))
            }
            ("POST", ["snapshot"]) => {
                let _ = self.events.send(Event::Compact);
                Ok((202, "{}".into()))
            }
            ("POST", ["leader"]) | ("GET" | "PUT", ["membership"]) => Err(problem(501, "unsupported")),
            (_, ["status" | "snapshot" | "leader" | "membership"] | ["registers", _] | ["registers", _, "cas"]) => {
                Err(problem(405, "method-not-allowed"))
            }
            _ => Err(problem(404, "not-found")),
        }
    }

    fn ask<T>(&self, event: impl FnOnce(Sender<T>) -> Event) -> Result<T, Response> {
        let (reply, answer) = mpsc::channel();
        let _ = self.events.send(event(reply));
        answer.recv_timeout(PATIENCE).map_err(|_| problem(504, "maybe"))
    }

    fn execute(&self, command: Command) -> Result<Response, Response> {
        let body = match self.ask(|reply| Event::Client(command, reply))? {
            Outcome::Ok(Answer::Done) => "{}".into(),
            Outcome::Ok(Answer::Value(value)) => format!(r#"{{"value":{}}}"#, quote(value.as_deref())),
            Outcome::Ok(Answer::Swapped) => r#"{"swapped":true}"#.into(),
            Outcome::Ok(Answer::Mismatch(now)) => format!(r#"{{"swapped":false,"value":{}}}"#, quote(now.as_deref())),
            Outcome::NotLeader(leader) => {
                let leader = quote(leader.as_deref());
                return Err((503, format!(r#"{{"type":"not-leader","status":503,"leader":{leader}}}"#)));
            }
            Outcome::Maybe => return Err(problem(504, "maybe")),
        };
        Ok((200, body))
    }
}

pub fn status(node: &Node) -> String {
    let role = match node.role {
        Role::Follower | Role::PreCandidate => "follower",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    };
    let fields = [
        ("id", quote(Some(&node.config.id))),
        ("role", quote(Some(role))),
        ("term", node.storage.term.to_string()),
        ("leader", quote(node.leader.as_deref())),
        ("features", r#"["snapshot"]"#.into()),
        ("commitIndex", node.commit.to_string()),
        ("appliedIndex", node.machine.index.to_string()),
        ("appliedHash", format!(r#""{:016x}""#, node.machine.hash)),
        ("lastLogIndex", node.storage.last_index().to_string()),
        ("snapshotIndex", node.storage.snapshot.index.to_string()),
        ("snapshotsInstalled", node.snapshots_installed.to_string()),
        ("electionsStarted", node.elections_started.to_string()),
    ];
    format!("{{{}}}", fields.map(|(name, value)| format!(r#""{name}":{value}"#)).join(","))
}

fn problem(status: u16, kind: &str) -> Response {
    (status, format!(r#"{{"type":"{kind}","status":{status}}}"#))
}

fn bad_request() -> Response {
    problem(400, "bad-request")
}

fn parse_key(escaped: &str) -> Result<String, Response> {
    let mut parts = escaped.split('%');
    let mut key = parts.next().unwrap_or_default().to_string();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).ok_or_else(bad_request)?;
        key.push(u8::from_str_radix(digits, 16).map_err(|_| bad_request())?.into());
        key.push_str(rest);
    }
    let allowed = key.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    if allowed && (1..=256).contains(&key.len()) && key != "." && key != ".." { Ok(key) } else { Err(bad_request()) }
}

/// Returns the values of a body that has exactly the given fields.
fn parse_body<const N: usize>(request: &Request, names: [&str; N]) -> Result<[Option<String>; N], Response> {
    let media_type = request.header("content-type").split(';').next().unwrap_or_default();
    if !media_type.trim().eq_ignore_ascii_case("application/json") {
        return Err(problem(415, "unsupported-media-type"));
    }
    let mut object = str::from_utf8(&request.body).ok().and_then(json::parse).ok_or_else(bad_request)?;
    if object.len() != N || !names.iter().all(|name| object.contains_key(*name)) {
        return Err(bad_request());
    }
    if object.values().flatten().any(|value| value.len() > MAX_VALUE) {
        return Err(problem(413, "too-large"));
    }
    Ok(names.map(|name| object.remove(name).flatten()))
}
