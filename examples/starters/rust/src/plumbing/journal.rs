//! The node's stable storage: a file of JSON records, one per line. A disk error ends the node.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::settings::required;
use super::{Entry, Snapshot, simulation};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Record {
    Term { term: u64, voted_for: Option<String> },
    Entries { index: usize, entries: Vec<Entry> },
    Snapshot(Snapshot),
}

pub struct Journal {
    /// `None` in virtual time, where the lab keeps the records.
    file: Option<File>,
    records: Vec<Record>,
}

impl fmt::Debug for Journal {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.debug_struct("Journal").finish_non_exhaustive()
    }
}

impl Journal {
    pub fn open() -> Journal {
        if simulation::is_on() {
            return Journal { file: None, records: simulation::open_journal() };
        }
        let content = match fs::read(folder().join("journal")) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            content => content.expect("cannot read the journal"),
        };
        // Drop a write that a crash interrupted: its last line has no newline, or parts of it read as
        // zeros. It was never flushed, so nothing depends on it.
        let records: Vec<Record> = content
            .split_inclusive(|&byte| byte == b'\n')
            .take_while(|line| line.ends_with(b"\n") && !line.contains(&0))
            .map(|line| serde_json::from_slice(line).expect("the journal is corrupt"))
            .collect();
        // If the last process was killed before its flush, its records can be read but are not on disk.
        Journal { file: Some(replace(&records).expect("cannot rewrite the journal")), records }
    }

    /// The records of earlier processes, oldest first.
    pub fn records(&self) -> Vec<Record> {
        self.records.clone()
    }

    /// Passes a record to the operating system. It now survives a crash, but not a power cut.
    pub fn append(&mut self, record: Record) {
        match &mut self.file {
            Some(file) => file.write_all(line_of(&record).as_bytes()).expect("cannot append to the journal"),
            None => simulation::append(&record),
        }
    }

    /// Returns when all records are on disk.
    pub fn flush(&mut self) {
        match &self.file {
            Some(file) => file.sync_all().expect("cannot flush the journal"),
            None => simulation::flush(),
        }
    }

    /// Replaces all records, and flushes. A power cut leaves either the old records or the new ones.
    pub fn rewrite(&mut self, records: &[Record]) {
        match &mut self.file {
            Some(file) => *file = replace(records).expect("cannot rewrite the journal"),
            None => simulation::rewrite(records),
        }
    }
}

fn replace(records: &[Record]) -> io::Result<File> {
    let temporary = folder().join("journal.new");
    let mut file = File::create(&temporary)?;
    file.write_all(records.iter().map(line_of).collect::<String>().as_bytes())?;
    file.sync_all()?;
    fs::rename(temporary, folder().join("journal"))?;
    File::open(folder())?.sync_all()?; // flush the directory too, or the rename may be lost
    Ok(file)
}

fn folder() -> PathBuf {
    required("RAFT_DATA").into()
}

fn line_of(record: &Record) -> String {
    format!("{}\n", json!(record))
}
