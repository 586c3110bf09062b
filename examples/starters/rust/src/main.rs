//! A starter node. It implements the HTTP API (docs/contract.md), but no consensus yet.
//!
//! Each node has its own map, so the nodes disagree with each other. Chapters 1 to 4 are done, and you write
//! chapters 5 to 7. README.md links to the labs, each with a command that checks it.

#![allow(dead_code)] // Some code is unused until you write your chapters.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex};
use std::time::Duration;
use std::{env, thread};

use percent_encoding::percent_decode_str;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

mod calls;
use calls::{AppendEntries, Appended, Peer, RequestVote, Vote};

// ---- Chapter 1: the settings from the environment.

struct Settings {
    me: String,
    /// The other nodes, by name.
    peers: BTreeMap<String, Peer>,
    voters: Vec<String>,
    listen_client: String,
    listen_peer: String,
    data: PathBuf,
    heartbeat: Duration,
    /// Pick each election timeout at random from this range.
    election_ms: RangeInclusive<u64>,
}

static SETTINGS: LazyLock<Settings> = LazyLock::new(|| {
    let setting = |name| env::var(name).unwrap_or_default();
    let milliseconds = |text: &str, otherwise| text.parse().unwrap_or(otherwise);
    let pair = |text: &str, separator| {
        let (left, right) = text.split_once(separator).unwrap_or((text, ""));
        (left.to_string(), right.to_string())
    };
    let (shortest, longest) = pair(&setting("RAFT_ELECTION_MS"), '-');
    Settings {
        me: setting("RAFT_ID"),
        peers: setting("RAFT_PEERS")
            .split(',')
            .map(|peer| pair(peer, '='))
            .map(|(name, address)| (name, Peer::new(address))) // the address that this node dials
            .collect(),
        voters: setting("RAFT_VOTERS").split_terminator(',').map(String::from).collect(),
        listen_client: setting("RAFT_LISTEN_CLIENT"),
        listen_peer: setting("RAFT_LISTEN_PEER"),
        data: setting("RAFT_DATA").into(),
        heartbeat: Duration::from_millis(milliseconds(&setting("RAFT_HEARTBEAT_MS"), 50)),
        election_ms: milliseconds(&shortest, 150)..=milliseconds(&longest, 300),
    }
});

/// Prints a trace line (docs/trace.md), which lets the lab report which Raft rule was violated.
fn trace(kind: &str, fields: Value) {
    if env::var("RAFT_TRACE").is_ok_and(|wanted| wanted == "on") {
        println!(r#"{{"raft":"{kind}",{}"#, &fields.to_string()[1..]);
    }
}

// ---- Chapter 2: the state machine.

/// A map with a lock, because each connection runs in its own thread.
static REGISTERS: Mutex<Registers> = Mutex::new(Registers(BTreeMap::new()));

struct Registers(BTreeMap<String, String>);

impl Registers {
    fn read(&self, key: &str) -> Value {
        json!({ "value": self.0.get(key) })
    }

    fn write(&mut self, key: String, value: String) -> Value {
        self.0.insert(key, value);
        json!({})
    }

    fn compare_and_set(&mut self, key: String, from: Option<String>, to: String) -> Value {
        let current = self.0.get(&key);
        if current != from.as_ref() {
            return json!({ "swapped": false, "value": current });
        }
        self.0.insert(key, to);
        json!({ "swapped": true })
    }
}

// ---- Chapter 3: the HTTP API.

const VALUE_BYTES_MAX: usize = 64 * 1024;
const BODY_BYTES_MAX: u64 = 1024 * 1024;
const HEAD_BYTES_MAX: u64 = 64 * 1024;

/// An error response. Chapter 6 explains when each error is allowed.
struct Problem {
    status: u16,
    body: Value,
}

impl Problem {
    fn new(status: u16, kind: &str, title: &str) -> Problem {
        Problem { status, body: json!({ "type": kind, "title": title, "status": status }) }
    }

    fn bad_request(title: &str) -> Problem {
        Problem::new(400, "bad-request", title)
    }

    /// Use this error only if the request was definitely not appended.
    fn not_leader(leader: Option<&str>) -> Problem {
        let mut problem = Problem::new(503, "not-leader", &format!("{} is not the leader", SETTINGS.me));
        problem.body["leader"] = json!(leader);
        problem
    }

    /// Use this error once the entry may be in a log, because its outcome is then unknown.
    fn maybe() -> Problem {
        Problem::new(504, "maybe", "the request may or may not take effect")
    }
}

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

fn route(request: &Request) -> Result<Value, Problem> {
    let path: Vec<&str> = request.path.split('/').skip(1).collect();
    match (request.method.as_str(), path.as_slice()) {
        ("GET" | "HEAD", ["status"]) => Ok(status()),
        ("GET" | "HEAD", ["registers", key]) => Ok(REGISTERS.lock().unwrap().read(&key_from(key)?)),
        ("PUT", ["registers", key]) => {
            let key = key_from(key)?;
            let Put { value } = request.json()?;
            Ok(REGISTERS.lock().unwrap().write(key, short(value)?))
        }
        ("POST", ["registers", key, "cas"]) => {
            let key = key_from(key)?;
            let CompareAndSet { from, to } = request.json()?;
            let from = from.map(short).transpose()?;
            Ok(REGISTERS.lock().unwrap().compare_and_set(key, from, short(to)?))
        }
        (method, ["status"] | ["registers", _] | ["registers", _, "cas"]) => {
            Err(Problem::new(405, "method-not-allowed", &format!("this route does not support {method}")))
        }
        _ => Err(Problem::new(404, "not-found", &format!("there is no {} here", request.path))),
    }
}

fn key_from(part: &str) -> Result<String, Problem> {
    let key = percent_decode_str(part).decode_utf8_lossy();
    let is_key = key.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    if is_key && (1..=256).contains(&key.len()) && key != "." && key != ".." {
        return Ok(key.into_owned());
    }
    Err(Problem::bad_request("a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or .."))
}

fn short(value: String) -> Result<String, Problem> {
    if value.len() <= VALUE_BYTES_MAX {
        return Ok(value);
    }
    Err(Problem::new(413, "too-large", &format!("a value has at most {VALUE_BYTES_MAX} bytes")))
}

#[derive(Default)]
struct Request {
    method: String,
    path: String,
    content_type: String,
    body: Vec<u8>,
}

impl Request {
    /// Reads one request. Returns None if the client has closed the connection.
    fn read(reader: &mut impl BufRead) -> io::Result<Option<Request>> {
        let mut lines = reader.by_ref().take(HEAD_BYTES_MAX).lines();
        let Some(first) = lines.next().transpose()? else { return Ok(None) };
        let mut words = first.split([' ', '?']).map(String::from);
        let (method, path) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        let mut request = Request { method, path, ..Default::default() };
        let mut length = 0;
        for line in lines {
            let line = line?;
            let Some((name, value)) = line.split_once(':') else { break };
            match name.to_ascii_lowercase().as_str() {
                "content-type" => request.content_type = value.trim().to_ascii_lowercase(),
                "content-length" => length = value.trim().parse().map_err(io::Error::other)?,
                "transfer-encoding" => return Err(io::ErrorKind::Unsupported.into()),
                _ => {}
            }
        }
        let mut body = reader.take(length);
        body.by_ref().take(BODY_BYTES_MAX + 1).read_to_end(&mut request.body)?;
        io::copy(&mut body, &mut io::sink())?;
        Ok(Some(request))
    }

    fn json<Body: DeserializeOwned>(&self) -> Result<Body, Problem> {
        if !["application/json", "application/json;charset=utf-8"]
            .contains(&self.content_type.replace(' ', "").as_str())
        {
            return Err(Problem::new(415, "unsupported-media-type", "the body must be application/json"));
        }
        if self.body.len() as u64 > BODY_BYTES_MAX {
            return Err(Problem::new(
                413,
                "too-large",
                &format!("a body has at most {BODY_BYTES_MAX} bytes"),
            ));
        }
        // Parse into a map first, because serde would also accept an array for a struct.
        serde_json::from_slice::<Map<String, Value>>(&self.body)
            .and_then(|fields| serde_json::from_value(fields.into()))
            .map_err(|error| Problem::bad_request(&error.to_string()))
    }
}

/// Serves requests in sequence until the client closes the connection.
fn serve(stream: TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?; // send responses without delay
    let mut reader = BufReader::new(&stream);
    while let Some(request) = Request::read(&mut reader)? {
        let (status, kind, body) = match route(&request) {
            Ok(body) => (200, "json", body),
            Err(Problem { status, body }) => (status, "problem+json", body),
        };
        let body = body.to_string();
        let length = body.len();
        let head = format!(
            "HTTP/1.1 {status} \r\ncontent-type: application/{kind}\r\ncontent-length: {length}\r\n\r\n"
        );
        let body = if request.method == "HEAD" { "" } else { &body };
        (&stream).write_all((head + body).as_bytes())?;
    }
    Ok(())
}

// ---- Chapter 4: the disk.

/// An append-only file of JSON lines that survives a power cut: `append` flushes before it returns.
struct Journal(File);

impl Journal {
    /// Opens the journal, and returns it with its existing records.
    fn open(path: &Path) -> io::Result<(Journal, Vec<Value>)> {
        let mut file = File::options().write(true).create(true).truncate(false).open(path)?;
        let bytes = std::fs::read(path)?;
        // Drop a write that a crash interrupted: its last line has no newline, or parts of it read as zeros. It
        // was never acknowledged.
        let end = bytes.iter().position(|&byte| byte == 0).unwrap_or(bytes.len());
        let end = bytes[..end].iter().rposition(|&byte| byte == b'\n').map_or(0, |at| at + 1);
        // Write the remaining lines again, and flush them. If the last process was killed before its flush, or
        // that flush failed, they can be read but are not on disk.
        file.write_all(&bytes[..end])?;
        file.set_len(end as u64)?;
        file.sync_all()?;
        File::open(path.parent().unwrap_or(path))?.sync_all()?; // flush the directory too, or a new file may be lost
        let records =
            serde_json::Deserializer::from_slice(&bytes[..end]).into_iter().collect::<Result<_, _>>()?;
        Ok((Journal(file), records))
    }

    /// After an error the file's contents are unknown, so exit the node.
    fn append(&mut self, records: &[Value]) -> io::Result<()> {
        let lines: String = records.iter().map(|record| format!("{record}\n")).collect();
        self.0.write_all(lines.as_bytes())?;
        self.0.sync_data()
    }
}

// let (journal, records) = Journal::open(&SETTINGS.data.join("journal"))?;

// ---- Chapter 5: elections (Raft §5.2, §5.4.1). Your task.
//
// Keep the current term, the vote and the role. Start an election if no message from a leader arrives within a
// random timeout from the range election_ms (use fastrand::u64):
//
//     let request = RequestVote { term: 5, last_log_index: 12, last_log_term: 4 };
//     let response: Option<Vote> = SETTINGS.peers["n2"].call(Call::RequestVote(request));
//
// Write the term and the vote to the journal before you send any message that depends on them. Trace them after
// the write and before the message:
//
//     trace("vote", json!({ "term": term, "vote": vote }));
//
// docs/trace.md lists the trace lines for the later chapters. Once you print them all, add the feature
// "trace" to the status below. Once the next two handlers follow Figure 2, add "rpc", which enables the
// conformance tests.

/// The receiver implementation of RequestVote in Figure 2.
fn request_vote(_candidate: &str, _request: RequestVote) -> Vote {
    Vote { term: 0, vote_granted: false }
}

/// The receiver implementation of AppendEntries. A request without entries is a heartbeat.
fn append_entries(_leader: &str, _request: AppendEntries) -> Appended {
    Appended::default()
}

/// Serves GET /status. Update it in chapter 5. Until then, every node reports that there is no leader.
fn status() -> Value {
    json!({ "id": SETTINGS.me, "role": "follower", "term": 0, "leader": null, "features": [] })
}

// ---- Chapter 6: replication (Raft §5.3, §5.4.2). Your task.
//
// The leader appends a write to its log and journal, replicates it, and applies it to the registers once a
// majority has stored it. Only then does it respond with 200. A node that is not the leader returns
// Problem::not_leader(Some("n2")) if it definitely appended nothing. After appending, the only allowed error
// is Problem::maybe().

// ---- Chapter 7: reads (thesis §6.4). Your task.
//
// A leader may have been deposed without knowing it. The simplest correct solution is to put reads into the
// log too.

// Next, implement the optional features in the order of the labs, and list each in status().

fn main() -> io::Result<()> {
    calls::serve(&SETTINGS.listen_peer, calls::Handlers { request_vote, append_entries })?;
    let listener = TcpListener::bind(&SETTINGS.listen_client)?;
    println!("{} serves", SETTINGS.me); // into nodes/<id>.log: print whatever helps you
    for stream in listener.incoming().flatten() {
        thread::spawn(|| serve(stream));
    }
    Ok(())
}
