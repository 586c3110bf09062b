//! RPCs between nodes, as JSON lines over TCP (docs/reference/rpc.md).

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::events::{event, now};
use super::messages::*;
use super::server::serve;
use super::settings::{ADDRESSES, ME, required};
use super::simulation;
use crate::raft::Raft;

const DIAL_TIMEOUT: Duration = Duration::from_millis(500);
/// A connection without responses is replaced after this time.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(5);
/// Further requests to a slow peer are dropped.
const QUEUE_LENGTH: usize = 64;
const BATCH_BYTES: usize = 16 * 1024;

pub trait Request: Serialize + DeserializeOwned + Send + 'static {
    type Response: Serialize + DeserializeOwned;
}

impl Request for RequestVote {
    type Response = VoteResponse;
}

impl Request for AppendEntries {
    type Response = AppendResponse;
}

impl Request for InstallSnapshot {
    type Response = SnapshotResponse;
}

/// Takes the peer, the request, the response, and the time at which the request was sent.
pub type OnResponse<R> = fn(&mut Raft, &str, R, <R as Request>::Response, f64);

pub(super) type Callback = Box<dyn FnOnce(Value) -> io::Result<()> + Send>;
type Pending = Mutex<BTreeMap<u64, Callback>>;

struct Call {
    message: Value,
    callback: Callback,
}

/// Returns at once. `on_response` is called as a later event, or never if a message is lost.
#[track_caller]
pub fn send<R: Request>(peer: &str, request: R, on_response: OnResponse<R>) {
    static QUEUES: Mutex<BTreeMap<&str, SyncSender<Call>>> = Mutex::new(BTreeMap::new());
    let Some((peer, address)) = ADDRESSES.get_key_value(peer).filter(|_| peer != *ME) else {
        panic!("{} cannot send to {peer:?}: name one of the other nodes", *ME);
    };
    let (message, sent_at) = (json!(request), now());
    assert!(message["from"] == *ME, "the field `from` of a request must be ME");
    let callback: Callback = Box::new(move |response| {
        let response = serde_json::from_value(response)?;
        event(|raft| on_response(raft, peer, request, response, sent_at));
        Ok(())
    });
    if simulation::is_on() {
        return simulation::send(peer, message, callback);
    }
    let mut queues = QUEUES.lock().unwrap();
    let queue = queues.entry(peer).or_insert_with(|| {
        let (queue, calls) = mpsc::sync_channel(QUEUE_LENGTH);
        thread::spawn(|| write_requests(address, calls));
        queue
    });
    let _ = queue.try_send(Call { message, callback });
}

/// Returns as many of the first entries as suit one request. A larger request would delay the heartbeats.
pub fn batch(entries: &[Entry]) -> Vec<Entry> {
    let mut size = 0;
    for (last, entry) in entries.iter().enumerate() {
        size += json!(entry).to_string().len();
        if size >= BATCH_BYTES {
            return entries[..=last].to_vec();
        }
    }
    entries.to_vec()
}

struct Connection {
    stream: TcpStream,
    pending: Arc<Pending>,
    reader: JoinHandle<io::Result<()>>,
}

fn dial(address: &str) -> io::Result<Connection> {
    let address = address.to_socket_addrs()?.next().ok_or(io::ErrorKind::NotFound)?;
    let stream = TcpStream::connect_timeout(&address, DIAL_TIMEOUT)?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(SILENCE_TIMEOUT))?;
    stream.set_write_timeout(Some(SILENCE_TIMEOUT))?;
    let pending = Arc::new(Pending::default());
    let (responses, callbacks) = (stream.try_clone()?, pending.clone());
    Ok(Connection { stream, pending, reader: thread::spawn(move || read_responses(&responses, &callbacks)) })
}

fn write_requests(address: &str, calls: Receiver<Call>) {
    let mut connection: Option<Connection> = None;
    for (id, Call { mut message, callback }) in (1..).zip(calls) {
        connection = connection.filter(|open| !open.reader.is_finished()).or_else(|| dial(address).ok());
        let Some(open) = &connection else { continue };
        open.pending.lock().unwrap().insert(id, callback);
        message["id"] = json!(id);
        if write(&open.stream, &message).is_err() {
            connection = None; // the request is lost, and the next one dials again
        }
    }
}

fn read_responses(stream: &TcpStream, pending: &Pending) -> io::Result<()> {
    for response in messages_in(stream) {
        let callback = response["re"].as_u64().and_then(|id| pending.lock().unwrap().remove(&id));
        if let Some(callback) = callback {
            callback(response)?;
        }
    }
    Ok(())
}

pub fn serve_peers() -> io::Result<()> {
    serve(&required("RAFT_LISTEN_PEER"), |stream| {
        for request in messages_in(stream) {
            if let Some(response) = response_to(&request)? {
                write(stream, &response)?;
            }
        }
        Ok(())
    })
}

/// Passes a request to Raft. Returns `None` if the request has an unknown type.
pub(super) fn response_to(request: &Value) -> io::Result<Option<Value>> {
    let mut response = match request["type"].as_str() {
        Some("RequestVote") => handle(request, Raft::on_request_vote)?,
        Some("AppendEntries") => handle(request, Raft::on_append_entries)?,
        Some("InstallSnapshot") => handle(request, Raft::on_install_snapshot)?,
        _ => return Ok(None),
    };
    response["re"] = request["id"].clone();
    Ok(Some(response))
}

fn handle<R: Request>(message: &Value, handler: fn(&mut Raft, R) -> R::Response) -> io::Result<Value> {
    let request = R::deserialize(message).inspect_err(|error| eprintln!("invalid request: {error}"))?;
    Ok(json!(event(|raft| handler(raft, request))))
}

fn write(mut stream: &TcpStream, message: &Value) -> io::Result<()> {
    stream.write_all(format!("{message}\n").as_bytes())
}

/// Ends at a line that a broken connection has cut short.
fn messages_in(stream: &TcpStream) -> impl Iterator<Item = Value> {
    BufReader::new(stream).lines().map_while(|line| serde_json::from_str(&line.ok()?).ok())
}
