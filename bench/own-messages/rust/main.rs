//! A Raft key-value node. One thread owns all state, and the network threads send events to that thread.

mod api;
mod client;
mod codec;
mod http;
mod json;
mod machine;
mod message;
mod net;
mod raft;
mod replication;
mod storage;

use std::net::TcpListener;
use std::path::Path;
use std::sync::mpsc::{self, Sender};
use std::time::{Duration, Instant};
use std::{env, io, thread};

use raft::{Config, Node};

const TICK: Duration = Duration::from_millis(5);
const MAX_EVENTS_PER_FLUSH: usize = 256;

enum Event {
    Tick,
    Peer(message::Message),
    Client(machine::Command, Sender<client::Outcome>),
    Status(Sender<String>),
    Compact,
}

fn setting(name: &str) -> String {
    env::var(name).unwrap_or_else(|_| panic!("{name} is not set"))
}

fn read_config() -> Config {
    let number = |text: &str| text.parse().expect("a setting is not a number");
    let id = setting("RAFT_ID");
    let election = setting("RAFT_ELECTION_MS");
    let (min, max) = election.split_once('-').expect("RAFT_ELECTION_MS is not a range");
    Config {
        peers: setting("RAFT_VOTERS").split(',').filter(|name| *name != id).map(String::from).collect(),
        id,
        heartbeat_ms: number(&setting("RAFT_HEARTBEAT_MS")),
        election_ms: (number(min), number(max)),
        snapshot_entries: number(&setting("RAFT_SNAPSHOT_ENTRIES")),
    }
}

fn main() -> io::Result<()> {
    let config = read_config();
    let links = net::Links::new(&setting("RAFT_PEERS"), &config.peers);
    let mut node = Node::new(config, storage::Storage::open(Path::new(&setting("RAFT_DATA")))?);

    let (events, inbox) = mpsc::channel();
    net::listen(TcpListener::bind(setting("RAFT_LISTEN_PEER"))?, events.clone());
    let api = api::Api { events: events.clone(), token: setting("RAFT_CLUSTER_TOKEN") };
    http::listen(TcpListener::bind(setting("RAFT_LISTEN_CLIENT"))?, api);
    thread::spawn(move || {
        while events.send(Event::Tick).is_ok() {
            thread::sleep(TICK);
        }
    });

    let start = Instant::now();
    while let Ok(first) = inbox.recv() {
        node.now = start.elapsed().as_millis() as u64;
        let mut observers = Vec::new();
        for event in [first].into_iter().chain(inbox.try_iter()).take(MAX_EVENTS_PER_FLUSH) {
            match event {
                Event::Tick => {}
                Event::Peer(message) => node.receive(message),
                Event::Client(command, reply) => node.submit(command, reply),
                Event::Status(reply) => observers.push(reply),
                Event::Compact => node.compact(),
            }
        }
        node.check_timers();
        for (peer, message) in node.flush()? {
            links.send(&peer, &message);
        }
        for reply in observers {
            let _ = reply.send(api::status(&node));
        }
    }
    Ok(())
}
