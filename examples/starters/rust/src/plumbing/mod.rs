//! Everything in a node that is not Raft. README.md describes the names that raft.rs imports.

mod client;
mod configuration;
pub mod events;
mod http;
pub mod http_api;
mod journal;
mod messages;
mod registers;
pub mod rpc;
mod server;
mod settings;
pub mod simulation;
mod snapshot;
mod status;

pub use client::{Client, Rejection};
pub use configuration::{Configuration, Joint, Members};
pub use events::{now, trace};
pub use journal::{Journal, Record};
pub use messages::*;
pub use registers::{Command, Outcome, Registers};
pub use rpc::{batch, send};
pub use settings::{ELECTION_MAX_MS, ELECTION_MIN_MS, HEARTBEAT_MS, ME, SNAPSHOT_ENTRIES, VOTERS};
pub use snapshot::{Session, Snapshot, State};
pub use status::{Role, Status};
