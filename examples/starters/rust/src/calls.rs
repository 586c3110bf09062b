//! RPCs between nodes (docs/rpc.md), as JSON lines over TCP. You need not change this file. main.rs shows how
//! to use it.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream, ToSocketAddrs};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::SETTINGS;

/// An RPC fails if its response takes longer.
const RESPONSE_TIMEOUT: Duration = Duration::from_millis(500);
const REDIAL_AFTER: Duration = Duration::from_millis(50);

/// The RPCs of Figure 2.
#[derive(Serialize, Deserialize)]
#[serde(tag = "type")]
pub enum Call {
    RequestVote(RequestVote),
    AppendEntries(AppendEntries),
    #[serde(other)]
    Unknown,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestVote {
    pub term: u64,
    pub last_log_index: usize,
    pub last_log_term: u64,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Vote {
    pub term: u64,
    pub vote_granted: bool,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AppendEntries {
    pub term: u64,
    pub prev_log_index: usize,
    pub prev_log_term: u64,
    pub entries: Vec<Entry>,
    pub leader_commit: usize,
}

/// A log entry. Its command is any JSON value that you choose, or null.
#[derive(Clone, Serialize, Deserialize)]
pub struct Entry {
    pub term: u64,
    pub command: Value,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Appended {
    pub term: u64,
    pub success: bool,
    /// The match index, if it differs from the last index of the request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub match_index: Option<usize>,
    /// An optional extension: after a rejection, the index from which the leader should resend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_index: Option<usize>,
}

#[derive(Serialize, Deserialize)]
struct Request {
    id: u64,
    from: String,
    #[serde(flatten)]
    call: Call,
}

/// The RPC client for one other node. Concurrent calls block each other, so use one thread per peer.
pub struct Peer {
    address: String,
    connection: Mutex<Option<BufReader<TcpStream>>>,
}

static LAST_ID: AtomicU64 = AtomicU64::new(0);

impl Peer {
    pub fn new(address: String) -> Peer {
        Peer { address, connection: Mutex::new(None) }
    }

    /// Sends a request and returns its response, or None on a timeout or connection error.
    pub fn call<Response: DeserializeOwned>(&self, call: Call) -> Option<Response> {
        let mut connection = self.connection.lock().unwrap();
        let response = self.exchange(&mut connection, call);
        if response.is_err() {
            *connection = None; // the next call dials again
            thread::sleep(REDIAL_AFTER);
        }
        response.ok()
    }

    fn exchange<Response: DeserializeOwned>(
        &self,
        connection: &mut Option<BufReader<TcpStream>>,
        call: Call,
    ) -> io::Result<Response> {
        let stream = match connection {
            Some(open) => open,
            none => none.insert(self.dial()?),
        };
        let id = LAST_ID.fetch_add(1, Ordering::Relaxed);
        let request = Request { id, from: SETTINGS.me.clone(), call };
        stream.get_mut().write_all(format!("{}\n", json!(request)).as_bytes())?;
        for line in stream.lines() {
            let response: Value = serde_json::from_str(&line?)?;
            if response["re"] == id {
                return Ok(serde_json::from_value(response)?);
            }
        }
        Err(io::ErrorKind::UnexpectedEof.into())
    }

    fn dial(&self) -> io::Result<BufReader<TcpStream>> {
        let address = self.address.to_socket_addrs()?.next().ok_or(io::ErrorKind::NotFound)?;
        let stream = TcpStream::connect_timeout(&address, RESPONSE_TIMEOUT)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
        stream.set_write_timeout(Some(RESPONSE_TIMEOUT))?;
        Ok(BufReader::new(stream))
    }
}

/// The handlers for incoming RPCs. The first argument is the name of the sender.
#[derive(Clone, Copy)]
pub struct Handlers {
    pub request_vote: fn(&str, RequestVote) -> Vote,
    pub append_entries: fn(&str, AppendEntries) -> Appended,
}

/// Serves incoming RPCs in background threads.
pub fn serve(address: &str, handlers: Handlers) -> io::Result<()> {
    let listener = TcpListener::bind(address)?;
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            thread::spawn(move || serve_peer(stream, handlers));
        }
    });
    Ok(())
}

fn serve_peer(stream: TcpStream, handlers: Handlers) -> io::Result<()> {
    stream.set_nodelay(true)?;
    for line in BufReader::new(&stream).lines() {
        let Request { id, from, call } = serde_json::from_str(&line?)?;
        let mut response = match call {
            Call::RequestVote(request) => json!((handlers.request_vote)(&from, request)),
            Call::AppendEntries(request) => json!((handlers.append_entries)(&from, request)),
            Call::Unknown => continue,
        };
        response["re"] = json!(id);
        (&stream).write_all(format!("{response}\n").as_bytes())?;
    }
    Ok(())
}
