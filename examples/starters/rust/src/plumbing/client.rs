//! The responses that a client can get (docs/reference/contract.md).

use std::cell::Cell;
use std::sync::mpsc::{self, Sender};
use std::time::{Duration, Instant};

use serde_json::json;

use super::events::event;
use super::http::Response;
use super::{Configuration, Outcome, simulation};
use crate::raft::Raft;

const TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug)]
pub enum Rejection {
    ChangeInProgress,
    StaleConfiguration,
    Unsupported,
}

/// A request that waits for its response. Only the first response counts.
#[derive(Debug)]
pub struct Client(Origin);

#[derive(Debug)]
enum Origin {
    Http { responses: Sender<Response>, deadline: Instant, has_response: Cell<bool> },
    Simulation { id: u64 },
}

impl Client {
    pub(super) fn simulated(id: u64) -> Client {
        Client(Origin::Simulation { id })
    }

    /// The request took effect. The result is an `Outcome`, or the `Configuration` after a change.
    pub fn respond(&self, result: impl Into<Response>) {
        self.finish(result.into());
    }

    /// The request did not take effect and never will. The client may try `leader`.
    pub fn not_leader(&self, leader: Option<&str>) {
        let mut problem = Response::problem(503, "not-leader", "this node is not the leader");
        problem.body["leader"] = json!(leader);
        self.finish(problem);
    }

    /// The outcome is unknown. A request gets this response by itself after `TIMEOUT`.
    pub fn maybe(&self) {
        self.finish(maybe());
    }

    /// Refuses a membership change.
    pub fn reject(&self, rejection: Rejection) {
        let (status, kind) = match rejection {
            Rejection::ChangeInProgress => (409, "change-in-progress"),
            Rejection::StaleConfiguration => (412, "stale-configuration"),
            Rejection::Unsupported => (501, "unsupported"),
        };
        self.finish(Response::problem(status, kind, "the request was rejected"));
    }

    pub fn is_waiting(&self) -> bool {
        match &self.0 {
            Origin::Http { deadline, has_response, .. } => !has_response.get() && Instant::now() < *deadline,
            Origin::Simulation { id } => simulation::is_waiting(*id),
        }
    }

    fn finish(&self, response: Response) {
        match &self.0 {
            Origin::Http { responses, has_response, .. } => {
                has_response.set(true);
                let _ = responses.send(response); // fails if the request no longer waits
            }
            Origin::Simulation { id } => simulation::reply(*id, response),
        }
    }
}

/// Passes a new client to Raft, and waits for its response.
pub fn call(handler: impl FnOnce(&mut Raft, Client)) -> Response {
    // This function keeps a sender, so that dropping the client is not a response.
    let (sender, receiver) = mpsc::channel();
    let deadline = Instant::now() + TIMEOUT;
    let client = Client(Origin::Http { responses: sender.clone(), deadline, has_response: Cell::new(false) });
    event(|raft| handler(raft, client));
    receiver.recv_timeout(TIMEOUT).unwrap_or_else(|_| maybe())
}

fn maybe() -> Response {
    Response::problem(504, "maybe", "the request may or may not take effect")
}

impl From<Outcome> for Response {
    fn from(outcome: Outcome) -> Response {
        Response::new(200, outcome.0)
    }
}

impl From<Configuration> for Response {
    fn from(config: Configuration) -> Response {
        Response { status: 200, body: json!(config), etag: Some(config.index) }
    }
}
