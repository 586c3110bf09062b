//! A TCP server with a thread for each connection.

use std::net::{TcpListener, TcpStream};
use std::{io, thread};

/// An error ends only its connection: the lab breaks connections on purpose.
pub fn serve(address: &str, handler: fn(&TcpStream) -> io::Result<()>) -> io::Result<()> {
    let listener = TcpListener::bind(address)?;
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            thread::spawn(move || {
                stream.set_nodelay(true)?; // send responses without delay
                handler(&stream)
            });
        }
    });
    Ok(())
}
