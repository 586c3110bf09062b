//! Just enough JSON for the API: flat objects whose values are strings or null.

use std::collections::HashMap;
use std::str::Chars;

pub type Object = HashMap<String, Option<String>>;

const SPACE: [char; 4] = [' ', '\t', '\r', '\n'];

pub fn quote(text: Option<&str>) -> String {
    let Some(text) = text else { return "null".into() };
    let mut out = String::from('"');
    for character in text.chars() {
        match character {
            '"' | '\\' => out.extend(['\\', character]),
            ..' ' => out += &format!("\\u{:04x}", character as u32),
            _ => out.push(character),
        }
    }
    out + "\""
}

pub fn parse(mut text: &str) -> Option<Object> {
    let (input, mut object) = (&mut text, Object::new());
    token(input, "{")?;
    while token(input, "}").is_none() {
        if !object.is_empty() {
            token(input, ",")?;
        }
        let name = string(input)?;
        token(input, ":")?;
        let value = if token(input, "null").is_some() { None } else { Some(string(input)?) };
        object.insert(name, value);
    }
    input.trim_start_matches(SPACE).is_empty().then_some(object)
}

fn token(input: &mut &str, expected: &str) -> Option<()> {
    *input = input.trim_start_matches(SPACE).strip_prefix(expected)?;
    Some(())
}

fn string(input: &mut &str) -> Option<String> {
    token(input, "\"")?;
    let (mut characters, mut units) = (input.chars(), Vec::new());
    loop {
        match characters.next()? {
            '"' => break,
            '\\' => units.push(escape(&mut characters)?),
            ..' ' => return None,
            character => units.extend_from_slice(character.encode_utf16(&mut [0; 2])),
        }
    }
    *input = characters.as_str();
    String::from_utf16(&units).ok()
}

/// Decodes the text after a backslash into a UTF-16 code unit.
fn escape(characters: &mut Chars) -> Option<u16> {
    match characters.next()? {
        'u' => (0..4).try_fold(0, |unit, _| Some(unit * 16 + characters.next()?.to_digit(16)? as u16)),
        letter => Some(b"\"\\/\x08\x0c\n\r\t"["\"\\/bfnrt".find(letter)?].into()),
    }
}
