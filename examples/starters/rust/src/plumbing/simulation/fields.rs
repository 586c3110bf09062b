//! Turns Raft's fields into JSON. Rust has no reflection, so this parses what `#[derive(Debug)]` prints.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Write};
use std::sync::LazyLock;

use serde_json::{Map, Value, json};

use crate::raft::Raft;

const PRINTED_BYTES_MAX: usize = 2_000_000;
const DEPTH_MAX: usize = 12;
const ITEMS_MAX: usize = 2_000;
const TEXT_LENGTH_MAX: usize = 200;
/// The lab would round a larger integer.
const EXACT_MAX: f64 = (1u64 << 53) as f64;

/// A struct and an enum's variant are printed alike, but only the variant's name is part of the value.
static STRUCTS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let sources = [
        include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/raft.rs")),
        include_str!("../configuration.rs"),
        include_str!("../messages.rs"),
        include_str!("../registers.rs"),
        include_str!("../snapshot.rs"),
    ];
    let declarations = sources.into_iter().flat_map(|source| source.split("struct ").skip(1));
    declarations.map(first_word).chain(["Raft"]).collect()
});

/// Rust prefers the method of `Printer` if `T` implements `Debug`, and otherwise takes that of `Fallback`.
struct Printer<'a, T>(&'a T);

impl<T: Debug> Printer<'_, T> {
    fn print(&self) -> Option<String> {
        let mut text = Limited(String::new());
        let _ = write!(text, "{:?}", self.0);
        Some(text.0)
    }
}

trait Fallback {
    fn print(&self) -> Option<String> {
        None
    }
}

impl<T> Fallback for Printer<'_, T> {}

struct Limited(String);

impl Write for Limited {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        if self.0.len() + text.len() > PRINTED_BYTES_MAX {
            return Err(fmt::Error);
        }
        self.0.write_str(text)
    }
}

/// Returns `None` unless Raft implements `Debug`.
pub fn print(raft: &Raft) -> Option<String> {
    Printer(raft).print()
}

/// Returns an object, even for the text of a handwritten `Debug`.
pub fn parse(text: &str) -> Value {
    let fields = value_of(text, 0);
    if fields.is_object() && fields.get("$").is_none() { fields } else { json!({ "self": fields }) }
}

fn value_of(text: &str, depth: usize) -> Value {
    let name = first_word(text);
    let rest = text[name.len()..].trim_start();
    let inside = |open, close| rest.strip_prefix(open)?.strip_suffix(close);
    let contents = if depth > DEPTH_MAX {
        return note("…");
    } else if matches!(name, "Client" | "Journal") && !rest.is_empty() {
        return note(name);
    } else if let Some(items) = inside('[', ']') {
        list_of(&split(items), depth)
    } else if let Some(items) = inside('(', ')') {
        match &split(items)[..] {
            [item] => value_of(item, depth + 1),
            items => list_of(items, depth),
        }
    } else if let Some(items) = inside('{', '}') {
        map_or_set_of(split(items), depth)
    } else {
        return scalar_of(text);
    };
    // The names after `Some` are those of `serde_json::Value`.
    let is_wrapper = matches!(name, "" | "Some" | "Object" | "Array" | "String" | "Number" | "Bool");
    if is_wrapper || STRUCTS.contains(name) { contents } else { json!({ name: contents }) }
}

fn scalar_of(text: &str) -> Value {
    if matches!(text, "None" | "Null") {
        return Value::Null;
    }
    if let Some((end, _)) = text.char_indices().nth(TEXT_LENGTH_MAX) {
        return note(&format!("{}…", &text[..end]));
    }
    if text.parse::<f64>().is_ok_and(|number| number.is_nan() || number.abs() >= EXACT_MAX) {
        return note(text);
    }
    let is_variant = text.starts_with(char::is_alphabetic) && first_word(text) == text;
    serde_json::from_str(text).unwrap_or_else(|_| if is_variant { json!(text) } else { note(text) })
}

fn list_of(items: &[&str], depth: usize) -> Value {
    items.iter().take(ITEMS_MAX).map(|item| value_of(item, depth + 1)).chain(left_out(items)).collect()
}

fn map_or_set_of(mut items: Vec<&str>, depth: usize) -> Value {
    items.retain(|item| *item != "..");
    items.sort_unstable();
    let mut map: Map<_, _> = left_out(&items).map(|more| ("…".to_string(), more)).into_iter().collect();
    for item in items.iter().take(ITEMS_MAX) {
        let Some(colon) = find(item, b':') else {
            return list_of(&items, depth);
        };
        let key = &item[..colon];
        let unquoted = key.strip_prefix('"').and_then(|key| key.strip_suffix('"'));
        let name = unquoted.filter(|name| *name != "$").unwrap_or(key);
        map.insert(name.to_string(), value_of(item[colon + 1..].trim(), depth + 1));
    }
    Value::Object(map)
}

fn left_out(items: &[&str]) -> Option<Value> {
    (items.len() > ITEMS_MAX).then(|| note(&format!("{} more", items.len() - ITEMS_MAX)))
}

fn split(mut text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    while let Some(at) = find(text, b',') {
        parts.push(text[..at].trim());
        text = &text[at + 1..];
    }
    parts.extend(Some(text.trim()).filter(|last| !last.is_empty()));
    parts
}

/// Finds a separator outside all brackets and quotes.
fn find(text: &str, separator: u8) -> Option<usize> {
    let (mut depth, mut quote, mut is_escaped) = (0, None, false);
    text.bytes().position(|byte| {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            _ if quote.is_some() => quote = quote.filter(|open| *open != byte),
            b'"' | b'\'' => quote = Some(byte),
            b'(' | b'[' | b'{' => depth += 1,
            b')' | b']' | b'}' => depth -= 1,
            _ => return depth == 0 && byte == separator,
        }
        false
    })
}

fn first_word(text: &str) -> &str {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().unwrap_or_default()
}

/// Stands for something that JSON lacks, or that is left out.
fn note(text: &str) -> Value {
    json!({ "$": text })
}
