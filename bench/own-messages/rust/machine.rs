//! The replicated state machine: a map of registers.

use std::collections::BTreeMap;

use crate::codec::{Codec, codec, hash};

#[derive(Clone)]
pub enum Command {
    Noop,
    Read { key: String },
    Write { key: String, value: String },
    Cas { key: String, from: Option<String>, to: String },
}
codec!(enum Command { 0 => Noop {}, 1 => Read { key }, 2 => Write { key, value }, 3 => Cas { key, from, to } });

#[derive(Clone)]
pub struct Entry {
    pub term: u64,
    pub command: Command,
}
codec!(struct Entry { term, command });

pub enum Answer {
    Done,
    Value(Option<String>),
    Swapped,
    Mismatch(Option<String>),
}

/// The state after the entry at `index`. A snapshot is a copy of this struct.
#[derive(Clone, Default)]
pub struct Machine {
    pub index: u64,
    pub term: u64,
    pub hash: u64,
    registers: BTreeMap<String, String>,
}
codec!(struct Machine { index, term, hash, registers });

impl Machine {
    pub fn read(&self, key: &str) -> Option<String> {
        self.registers.get(key).cloned()
    }

    pub fn apply(&mut self, entry: &Entry) -> Answer {
        self.index += 1;
        self.term = entry.term;
        self.hash = hash(self.hash, &entry.encode());
        match &entry.command {
            Command::Noop | Command::Read { .. } => Answer::Done,
            Command::Write { key, value } => {
                self.registers.insert(key.clone(), value.clone());
                Answer::Done
            }
            Command::Cas { key, from, to } if self.registers.get(key) == from.as_ref() => {
                self.registers.insert(key.clone(), to.clone());
                Answer::Swapped
            }
            Command::Cas { key, .. } => Answer::Mismatch(self.read(key)),
        }
    }
}

impl Codec for BTreeMap<String, String> {
    fn put(&self, out: &mut Vec<u8>) {
        (self.len() as u64).put(out);
        self.iter().flat_map(|(key, value)| [key, value]).for_each(|text| text.put(out));
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        (0..u64::take(input)?).map(|_| Some((String::take(input)?, String::take(input)?))).collect()
    }
}
