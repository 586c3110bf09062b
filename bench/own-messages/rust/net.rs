//! Length-prefixed frames over one outgoing connection per peer.
//!
//! A receiver confirms each chunk with a byte, and an idle sender sends empty frames, so both ends notice silence.

use std::collections::HashMap;
use std::io::{self, BufReader, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream, ToSocketAddrs};
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};
use std::thread;
use std::time::Duration;

use crate::Event;
use crate::codec::Codec;
use crate::message::Message;

const CONNECT_TIMEOUT: Duration = Duration::from_millis(400);
const REDIAL_PAUSE: Duration = Duration::from_millis(50);
const KEEPALIVE: Duration = Duration::from_millis(250);
const SILENCE: Duration = Duration::from_millis(1500);
const QUEUE_LENGTH: usize = 1024;
const CHUNK: usize = 16 << 10;

pub struct Links(HashMap<String, SyncSender<Vec<u8>>>);

impl Links {
    /// Starts dialling `peers`, whose addresses are listed as `name=address,...`.
    pub fn new(addresses: &str, peers: &[String]) -> Self {
        let known = addresses.split(',').filter_map(|pair| pair.split_once('='));
        let links = known.filter(|(name, _)| peers.iter().any(|peer| peer == name)).map(|(name, address)| {
            let (sender, queue) = mpsc::sync_channel(QUEUE_LENGTH);
            let address = address.to_string();
            thread::spawn(move || {
                loop {
                    let _ = transmit(&address, &queue);
                    queue.try_iter().for_each(drop);
                    thread::sleep(REDIAL_PAUSE);
                }
            });
            (name.to_string(), sender)
        });
        Self(links.collect())
    }

    /// Never blocks: a full queue drops the message.
    pub fn send(&self, peer: &str, message: &Message) {
        if let Some(link) = self.0.get(peer) {
            let _ = link.try_send(message.encode());
        }
    }
}

fn transmit(address: &str, queue: &Receiver<Vec<u8>>) -> io::Result<()> {
    let address = address.to_socket_addrs()?.next().ok_or(io::ErrorKind::NotFound)?;
    let mut stream = TcpStream::connect_timeout(&address, CONNECT_TIMEOUT)?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(SILENCE))?;
    let mut receipts = stream.try_clone()?;
    thread::spawn(move || {
        let _ = io::copy(&mut receipts, &mut io::sink());
        let _ = receipts.shutdown(Shutdown::Both);
    });
    loop {
        let payload = queue.recv_timeout(KEEPALIVE).unwrap_or_default();
        stream.write_all(&[&(payload.len() as u32).to_be_bytes()[..], &payload].concat())?;
    }
}

pub fn listen(listener: TcpListener, events: Sender<Event>) {
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let events = events.clone();
            thread::spawn(move || receive(&stream, &events));
        }
    });
}

fn receive(mut stream: &TcpStream, events: &Sender<Event>) -> io::Result<()> {
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(4 * SILENCE))?;
    let mut reader = BufReader::new(stream);
    loop {
        let mut length = [0; 4];
        reader.read_exact(&mut length)?;
        let (length, mut payload) = (u32::from_be_bytes(length) as usize, Vec::new());
        while payload.len() < length {
            let start = payload.len();
            payload.resize(length.min(start + CHUNK), 0);
            reader.read_exact(&mut payload[start..])?;
            let _ = stream.write_all(&[0]);
        }
        if payload.is_empty() {
            let _ = stream.write_all(&[0]);
        } else {
            let message = Message::take(&mut payload.as_slice()).ok_or(io::ErrorKind::InvalidData)?;
            let _ = events.send(Event::Peer(message));
        }
    }
}
