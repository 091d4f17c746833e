//! Frames over TCP, with receipts for large ones.
//!
//! The kernel buffers megabytes at once, long before a slow link has carried them. They would delay
//! the heartbeats on that link, and the reply's timeout would expire too early. So the receiver
//! acknowledges each piece of a frame with one byte, a *receipt*, and the sender stays only a few
//! pieces ahead.

use std::io::{self, BufReader, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::time::Duration;

use super::frame::{self, FrameError};
use crate::address::Address;
use crate::limits::{CALL_TIMEOUT, CONNECT_TIMEOUT};

const PIECE_BYTES: usize = 32 << 10;
/// How many pieces may be without a receipt.
const WINDOW_PIECES: usize = 4;

#[derive(Debug)]
pub(super) struct Connection(BufReader<TcpStream>);

impl Connection {
    /// Connects to `address`. Returns `None` if nothing accepts the connection, and an error if the
    /// address cannot be resolved.
    pub(super) fn open(address: &Address) -> io::Result<Option<Self>> {
        let mut addresses = address.to_string().to_socket_addrs()?;
        let stream = addresses.find_map(|it| TcpStream::connect_timeout(&it, CONNECT_TIMEOUT).ok());
        Ok(stream.and_then(|stream| Self::new(stream, CONNECT_TIMEOUT).ok()))
    }

    /// Wraps `stream`. The connection sends without delay, and waits at most `read_timeout` for the
    /// next bytes.
    pub(super) fn new(stream: TcpStream, read_timeout: Duration) -> io::Result<Self> {
        stream.set_nodelay(true)?;
        stream.set_write_timeout(Some(CALL_TIMEOUT))?;
        stream.set_read_timeout(Some(read_timeout))?;
        Ok(Self(BufReader::new(stream)))
    }

    pub(super) fn set_read_timeout(&self, timeout: Duration) -> io::Result<()> {
        self.0.get_ref().set_read_timeout(Some(timeout))
    }

    /// Sends the frame that `write` writes. Returns when at most its last piece is still in flight.
    pub(super) fn send(
        &mut self,
        write: impl FnOnce(&mut dyn Write) -> Result<(), FrameError>,
    ) -> Result<(), FrameError> {
        let mut sender = Sender { stream: &mut self.0, bytes: 0, receipt_count: 0 };
        write(&mut sender)?;
        Ok(sender.wait_for_receipts(0)?)
    }

    /// The body of the next frame.
    pub(super) fn receive(&mut self, bytes_max: usize) -> Result<Vec<u8>, FrameError> {
        frame::read(Receiver { stream: &mut self.0, bytes: 0 }, bytes_max)
    }
}

struct Sender<'a> {
    stream: &'a mut BufReader<TcpStream>,
    bytes: usize,
    receipt_count: usize,
}

impl Sender<'_> {
    fn wait_for_receipts(&mut self, missing_max: usize) -> io::Result<()> {
        while self.receipt_count + missing_max < self.bytes / PIECE_BYTES {
            self.stream.read_exact(&mut [0])?;
            self.receipt_count += 1;
        }
        Ok(())
    }
}

impl Write for Sender<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.wait_for_receipts(WINDOW_PIECES - 1)?;
        let rest_of_piece = PIECE_BYTES - self.bytes % PIECE_BYTES;
        let written = self.stream.get_ref().write(&bytes[..bytes.len().min(rest_of_piece)])?;
        self.bytes += written;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

struct Receiver<'a> {
    stream: &'a mut BufReader<TcpStream>,
    bytes: usize,
}

impl Read for Receiver<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.stream.read(buffer)?;
        let pieces_before = self.bytes / PIECE_BYTES;
        self.bytes += read;
        self.stream.get_ref().write_all(&vec![0; self.bytes / PIECE_BYTES - pieces_before])?;
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    fn pair(read_timeout: Duration) -> [Connection; 2] {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let near = TcpStream::connect(listener.local_addr().expect("an address"));
        let far = listener.accept().map(|(stream, _)| stream);
        [near, far].map(|stream| {
            stream.and_then(|stream| Connection::new(stream, read_timeout)).expect("a stream")
        })
    }

    #[test]
    fn frames_of_any_size_go_back_and_forth() {
        let [mut near, mut far] = pair(Duration::from_secs(60));
        std::thread::spawn(move || {
            while let Ok(body) = far.receive(usize::MAX) {
                far.send(|to| frame::write(to, &[&body])).expect("an echo");
            }
        });
        // With its 8-byte header, the third frame is exactly one piece.
        for bytes in [0, PIECE_BYTES - 9, PIECE_BYTES - 8, PIECE_BYTES, 40 * PIECE_BYTES + 1, 1] {
            let body: Vec<_> = (0..=250).cycle().take(bytes).collect();
            near.send(|to| frame::write(to, &[&body])).expect("a frame");
            assert!(near.receive(bytes).expect("its echo") == body, "{bytes} bytes");
        }
    }

    #[test]
    fn a_sender_without_receipts_stops_after_one_window() {
        let [mut near, mut far] = pair(Duration::from_millis(200));
        assert!(near.send(|to| frame::write(to, &[&vec![0; 1 << 20]])).is_err());
        drop(near);
        let arrived = io::copy(&mut far.0, &mut io::sink()).expect("the bytes");
        assert_eq!(arrived as usize, WINDOW_PIECES * PIECE_BYTES);
    }
}
