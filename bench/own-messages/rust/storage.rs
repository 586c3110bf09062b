//! Term, vote, snapshot and log, kept in one file of checksummed records.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use crate::codec::{Codec, codec, hash};
use crate::machine::{Entry, Machine};

/// An entry record also removes all older entries from the same index on.
enum Record {
    Ballot { term: u64, vote: Option<String> },
    Entry { index: u64, entry: Entry },
    Snapshot { snapshot: Machine },
}
codec!(enum Record { 0 => Ballot { term, vote }, 1 => Entry { index, entry }, 2 => Snapshot { snapshot } });

pub struct Storage {
    pub term: u64,
    pub vote: Option<String>,
    pub snapshot: Machine,
    /// The entries after the snapshot.
    log: Vec<Entry>,
    directory: PathBuf,
    file: File,
    unwritten: Vec<u8>,
    /// Whether `unwritten` replaces the file, instead of extending the file.
    rewrite: bool,
}

impl Storage {
    pub fn open(directory: &Path) -> io::Result<Self> {
        let mut file = File::options().read(true).append(true).create(true).open(directory.join("wal"))?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let mut storage = Self {
            term: 0,
            vote: None,
            snapshot: Machine::default(),
            log: Vec::new(),
            directory: directory.into(),
            file,
            unwritten: Vec::new(),
            rewrite: false,
        };
        let mut rest = bytes.as_slice();
        while let Some((record, after)) = read_record(rest) {
            storage.load(record);
            rest = after;
        }
        // Drop a torn tail, and flush whatever a killed process left in the page cache.
        storage.file.set_len((bytes.len() - rest.len()) as u64)?;
        storage.file.sync_all()?;
        File::open(directory)?.sync_all()?;
        Ok(storage)
    }

    fn load(&mut self, record: Record) {
        match record {
            Record::Ballot { term, vote } => (self.term, self.vote) = (term, vote),
            Record::Entry { index, entry } => {
                self.log.truncate(self.position(index));
                self.log.push(entry);
            }
            Record::Snapshot { snapshot } => {
                self.snapshot = snapshot;
                self.log.clear();
            }
        }
    }

    fn record(&mut self, record: Record) {
        let payload = record.encode();
        (payload.len() as u64).put(&mut self.unwritten);
        hash(0, &payload).put(&mut self.unwritten);
        self.unwritten.extend(payload);
        self.load(record);
    }

    fn position(&self, index: u64) -> usize {
        (index - self.snapshot.index - 1) as usize
    }

    pub fn last_index(&self) -> u64 {
        self.snapshot.index + self.log.len() as u64
    }

    pub fn last_term(&self) -> u64 {
        self.log.last().map_or(self.snapshot.term, |entry| entry.term)
    }

    /// Returns `None` for an index before the snapshot or beyond the log.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        if index <= self.snapshot.index {
            return (index == self.snapshot.index).then_some(self.snapshot.term);
        }
        self.log.get(self.position(index)).map(|entry| entry.term)
    }

    pub fn entries_from(&self, index: u64) -> &[Entry] {
        &self.log[self.position(index)..]
    }

    pub fn set_ballot(&mut self, term: u64, vote: Option<String>) {
        self.record(Record::Ballot { term, vote });
    }

    /// Makes `entry` the last entry of the log, at `index`.
    pub fn put_entry(&mut self, index: u64, entry: Entry) {
        self.record(Record::Entry { index, entry });
    }

    /// Starts a new file from a newer snapshot. Later entries survive if the log agrees with the snapshot.
    pub fn set_snapshot(&mut self, snapshot: Machine) {
        let first = snapshot.index + 1;
        let agrees = self.term_at(snapshot.index) == Some(snapshot.term);
        let kept = if agrees { self.entries_from(first).to_vec() } else { Vec::new() };
        self.unwritten.clear();
        self.rewrite = true;
        self.set_ballot(self.term, self.vote.clone());
        self.record(Record::Snapshot { snapshot });
        for (index, entry) in (first..).zip(kept) {
            self.put_entry(index, entry);
        }
    }

    /// Makes all changes durable.
    pub fn sync(&mut self) -> io::Result<()> {
        if self.rewrite {
            let temporary = self.directory.join("wal.new");
            self.file = File::create(&temporary)?;
            self.file.write_all(&self.unwritten)?;
            self.file.sync_all()?;
            fs::rename(temporary, self.directory.join("wal"))?;
            File::open(&self.directory)?.sync_all()?;
        } else if !self.unwritten.is_empty() {
            self.file.write_all(&self.unwritten)?;
            self.file.sync_data()?;
        }
        self.unwritten.clear();
        self.rewrite = false;
        Ok(())
    }
}

fn read_record(mut input: &[u8]) -> Option<(Record, &[u8])> {
    let length = u64::take(&mut input)? as usize;
    let checksum = u64::take(&mut input)?;
    let (mut payload, rest) = input.split_at_checked(length).filter(|(payload, _)| hash(0, payload) == checksum)?;
    Some((Record::take(&mut payload)?, rest))
}
