//! A follower behind a link of 10 Mbit/s receives a large snapshot, without many retransmissions.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use crate::common::{Running, eventually, free_port, serve};

const BYTES_PER_SECOND: u32 = 1_250_000;

/// Passes connections on to a port. All bytes towards it wait in one queue without a limit, as in a
/// router with too much memory.
struct Link {
    port: u16,
    queued_bytes: Arc<AtomicUsize>,
}

impl Link {
    fn to(far_port: u16) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = listener.local_addr().expect("an address").port();
        let link = Self { port, queued_bytes: Arc::default() };
        let (queue, packets) = mpsc::channel::<(Arc<TcpStream>, Vec<u8>)>();
        thread::spawn(move || {
            for (far, bytes) in packets {
                thread::sleep(Duration::from_secs(bytes.len() as u64) / BYTES_PER_SECOND);
                if bytes.is_empty() || (&*far).write_all(&bytes).is_err() {
                    let _ = far.shutdown(Shutdown::Both);
                }
            }
        });
        let queued_bytes = Arc::clone(&link.queued_bytes);
        thread::spawn(move || {
            for near in listener.incoming().flatten() {
                let Ok(far) = TcpStream::connect(("127.0.0.1", far_port)) else { continue };
                let queue = queue.clone();
                let queued_bytes = Arc::clone(&queued_bytes);
                join(near, far, move |far, bytes| {
                    queued_bytes.fetch_add(bytes.len(), Relaxed);
                    let _ = queue.send((far, bytes));
                });
            }
        });
        link
    }
}

/// Passes the bytes from `near` to `enqueue`, and an empty vector at the end of the stream. Bytes
/// in the other direction are copied without delay.
fn join(
    near: TcpStream,
    far: TcpStream,
    enqueue: impl Fn(Arc<TcpStream>, Vec<u8>) + Send + 'static,
) {
    [&near, &far].into_iter().for_each(|stream| stream.set_nodelay(true).expect("an option"));
    let near = Arc::new(near);
    let far = Arc::new(far);
    let back_from = Arc::clone(&far);
    let back_to = Arc::clone(&near);
    thread::spawn(move || {
        let _ = std::io::copy(&mut &*back_from, &mut &*back_to);
        back_to.shutdown(Shutdown::Both)
    });
    thread::spawn(move || {
        let mut packet = [0; 16 << 10];
        while let Ok(bytes @ 1..) = (&*near).read(&mut packet) {
            enqueue(Arc::clone(&far), packet[..bytes].to_vec());
        }
        enqueue(far, Vec::new());
    });
}

#[test]
fn a_large_snapshot_arrives_and_few_copies_are_sent() {
    let folder = tempfile::tempdir().expect("a folder");
    let far_port = free_port();
    let link = Link::to(far_port);
    let peers = format!("{},{},{}", free_port(), free_port(), link.port);
    let command = |me: u8| {
        let mut command = serve(me, &peers, &folder.path().join(me.to_string()));
        command.args(["--timeout", "60", "--snapshot-above", "200000"]);
        command
    };
    let [first, second] = [0, 1].map(|me| Running::start(&mut command(me)));
    let value = "v".repeat(60_000);
    let value_count = 50;
    for key in 0..value_count {
        assert_eq!(first.ask(&format!("PUT /kv/{key}"), &value).0, 204);
    }

    let late = Running::start(command(2).args(["--listen", &far_port.to_string()]));
    let data_bytes = value_count * value.len();
    let file = folder.path().join("2/raftlab.data");
    eventually("it has the snapshot", || {
        file.metadata().is_ok_and(|it| data_bytes < it.len() as usize)
    });
    let sent_bytes = link.queued_bytes.load(Relaxed);
    assert!(sent_bytes < 3 * data_bytes, "{sent_bytes} bytes for a snapshot of {data_bytes}");

    drop(second);
    assert!(late.ask("GET /kv/0", "").1 == value, "this read needs the follower");
}
