//! A small HTTP/1.1 server with keep-alive and one thread per connection.

use std::collections::HashMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;

use crate::api::Api;

const MAX_LINE: u64 = 64 << 10;
const MAX_BODY: usize = 16 << 20;

pub struct Request {
    pub method: String,
    pub path: String,
    pub body: Vec<u8>,
    headers: HashMap<String, String>,
}

impl Request {
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", String::as_str)
    }
}

pub fn listen(listener: TcpListener, api: Api) {
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let api = api.clone();
            thread::spawn(move || serve(&stream, &api));
        }
    });
}

fn serve(mut stream: &TcpStream, api: &Api) -> Option<()> {
    stream.set_nodelay(true).ok()?;
    let mut reader = BufReader::new(stream);
    loop {
        let request = read_request(&mut reader)?;
        let (status, body) = api.handle(&request).unwrap_or_else(|problem| problem);
        let kind = if status < 400 { "application/json" } else { "application/problem+json" };
        let head = format!("HTTP/1.1 {status} \r\ncontent-type: {kind}\r\ncontent-length: {}\r\n\r\n", body.len());
        let response = if request.method == "HEAD" { head } else { head + &body };
        stream.write_all(response.as_bytes()).ok()?;
        if request.header("connection").eq_ignore_ascii_case("close") {
            return Some(());
        }
    }
}

fn read_request(reader: &mut BufReader<&TcpStream>) -> Option<Request> {
    let first = read_line(reader)?;
    let (method, rest) = first.split_once(' ')?;
    let path = rest.split([' ', '?']).next()?.into();
    let mut request = Request { method: method.into(), path, body: Vec::new(), headers: HashMap::new() };
    while let Some((name, value)) = read_line(reader)?.split_once(':') {
        request.headers.insert(name.to_ascii_lowercase(), value.trim().into());
    }
    if request.header("expect").eq_ignore_ascii_case("100-continue") {
        reader.get_mut().write_all(b"HTTP/1.1 100 Continue\r\n\r\n").ok()?;
    }
    if request.header("transfer-encoding").eq_ignore_ascii_case("chunked") {
        while let length @ 1.. = usize::from_str_radix(read_line(reader)?.split(';').next()?, 16).ok()? {
            read_body(reader, length, &mut request.body)?;
            read_line(reader)?;
        }
        while !read_line(reader)?.is_empty() {}
    } else if let Some(length) = request.headers.get("content-length") {
        read_body(reader, length.parse().ok()?, &mut request.body)?;
    }
    Some(request)
}

fn read_line(reader: &mut impl BufRead) -> Option<String> {
    let mut line = Vec::new();
    reader.take(MAX_LINE).read_until(b'\n', &mut line).ok()?;
    Some(String::from_utf8_lossy(line.strip_suffix(b"\n")?).trim_end().into())
}

fn read_body(reader: &mut impl Read, length: usize, body: &mut Vec<u8>) -> Option<()> {
    let start = body.len();
    body.resize(start.checked_add(length).filter(|&total| total <= MAX_BODY)?, 0);
    reader.read_exact(&mut body[start..]).ok()
}
