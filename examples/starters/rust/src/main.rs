//! Connects your Raft (raft.rs) to the network and the clock. You need not change this file.

#[allow(dead_code, unused_imports)] // each lab uses more of it
mod plumbing;
mod raft;

use std::time::Duration;
use std::{env, io, thread};

use plumbing::{events, http_api, rpc, simulation};
use raft::Raft;

const TICK: Duration = Duration::from_millis(10);

fn main() -> io::Result<()> {
    if env::args().skip(1).eq(["simulate"]) {
        return simulation::run();
    }
    events::start();
    rpc::serve_peers()?;
    http_api::serve_clients()?;
    loop {
        thread::sleep(TICK);
        events::event(Raft::tick);
    }
}
