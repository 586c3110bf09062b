//! As much of HTTP/1.1 as the API needs.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

const BODY_BYTES_MAX: u64 = 1024 * 1024;
const HEAD_BYTES_MAX: u64 = 64 * 1024;

#[derive(Default)]
pub struct Request {
    pub method: String,
    pub path: String,
    headers: BTreeMap<String, String>,
    body: Vec<u8>,
}

impl Request {
    /// Reads one request. Returns None if the client has closed the connection.
    fn read(reader: &mut impl BufRead) -> io::Result<Option<Request>> {
        let mut lines = reader.by_ref().take(HEAD_BYTES_MAX).lines();
        let Some(first) = lines.next().transpose()? else { return Ok(None) };
        let mut words = first.split([' ', '?']).map(String::from);
        let (method, path) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        let mut request = Request { method, path, ..Default::default() };
        for line in lines {
            let line = line?;
            let Some((name, value)) = line.split_once(':') else { break };
            request.headers.insert(name.to_ascii_lowercase(), value.trim().into());
        }
        if request.header("transfer-encoding").is_some() {
            return Err(io::ErrorKind::Unsupported.into());
        }
        let length = request.header("content-length").unwrap_or("0").parse().map_err(io::Error::other)?;
        let mut body = reader.take(length);
        body.by_ref().take(BODY_BYTES_MAX + 1).read_to_end(&mut request.body)?;
        io::copy(&mut body, &mut io::sink())?;
        Ok(Some(request))
    }

    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name).map(String::as_str)
    }

    pub fn json<Body: DeserializeOwned>(&self) -> Result<Body, Response> {
        let media_type = self.header("content-type").unwrap_or("").to_ascii_lowercase().replace(' ', "");
        if media_type != "application/json" && media_type != "application/json;charset=utf-8" {
            return Err(Response::problem(
                415,
                "unsupported-media-type",
                "the body must be application/json",
            ));
        }
        if self.body.len() as u64 > BODY_BYTES_MAX {
            let title = format!("the body must be at most {BODY_BYTES_MAX} bytes long");
            return Err(Response::problem(413, "too-large", &title));
        }
        // Parse into a map first, because serde would also accept an array for a struct.
        serde_json::from_slice::<Map<String, Value>>(&self.body)
            .and_then(|fields| serde_json::from_value(fields.into()))
            .map_err(|error| Response::bad_request(&error.to_string()))
    }
}

pub struct Response {
    pub status: u16,
    pub body: Value,
    pub etag: Option<usize>,
}

impl Response {
    pub fn new(status: u16, body: Value) -> Response {
        Response { status, body, etag: None }
    }

    pub fn problem(status: u16, kind: &str, title: &str) -> Response {
        Response::new(status, json!({ "type": kind, "title": title, "status": status }))
    }

    pub fn bad_request(title: &str) -> Response {
        Response::problem(400, "bad-request", title)
    }
}

/// Serves requests in sequence until the client closes the connection.
pub fn serve_connection(
    mut stream: &TcpStream,
    route: fn(&Request) -> Result<Response, Response>,
) -> io::Result<()> {
    let mut reader = BufReader::new(stream);
    while let Some(request) = Request::read(&mut reader)? {
        let Response { status, body, etag } = route(&request).unwrap_or_else(|problem| problem);
        let body = body.to_string();
        let kind = if status < 400 { "json" } else { "problem+json" };
        let mut text = format!("HTTP/1.1 {status} \r\ncontent-type: application/{kind}\r\n");
        if let Some(etag) = etag {
            text += &format!("etag: \"{etag}\"\r\n");
        }
        text += &format!("content-length: {}\r\n\r\n", body.len());
        if request.method != "HEAD" {
            text += &body;
        }
        stream.write_all(text.as_bytes())?;
    }
    Ok(())
}
