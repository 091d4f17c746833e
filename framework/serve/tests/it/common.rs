//! Starts the program, and talks HTTP to it.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering::Relaxed};
use std::time::{Duration, Instant};

pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_lab-serve");
/// The limit for every wait. Only a broken program takes this long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A free port that no other test gets, and that the system gives to no outgoing connection.
pub(crate) fn free_port() -> u16 {
    static COUNT: AtomicU16 = AtomicU16::new(0);
    let first = 10_000 + (std::process::id() % 190) as u16 * 50;
    let ports = std::iter::repeat_with(|| first + COUNT.fetch_add(1, Relaxed));
    let is_free = |port: &u16| TcpListener::bind(("127.0.0.1", *port)).is_ok();
    ports.take(1000).find(is_free).expect("a free port")
}

/// The `serve` command for server `me` of `peers`, with HTTP on any port.
pub(crate) fn serve(me: u8, peers: &str, data: &Path) -> Command {
    let mut command = Command::new(PROGRAM);
    command.args(["serve", "--me", &me.to_string(), "--peers", peers, "--http", "0"]);
    command.arg("--data").arg(data);
    command
}

/// Runs a command that must end, and returns its exit code and all that it printed.
pub(crate) fn run(command: &mut Command) -> (Option<i32>, String) {
    let output = command.output().expect("the program starts");
    let text = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8_lossy(&text).into_owned())
}

/// A server or a cluster. It is killed when this is dropped.
pub(crate) struct Running {
    pub(crate) child: Child,
    /// The port for clients, or that of the page.
    pub(crate) port: u16,
    /// Its lines on stdout, up to the one with that port.
    pub(crate) output: String,
}

impl Running {
    /// Starts the command, and waits until it prints its port.
    pub(crate) fn start(command: &mut Command) -> Self {
        let mut child = command.stdout(Stdio::piped()).spawn().expect("the program starts");
        let lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
        let mut output = String::new();
        let port = lines.map_while(Result::ok).find_map(|line| {
            output += &format!("{line}\n");
            let url = line.strip_prefix("clients ").or(line.strip_prefix("page    "))?;
            url.strip_prefix("http://127.0.0.1:")?.split('/').next()?.parse().ok()
        });
        let running = Self { child, port: port.unwrap_or_default(), output };
        assert_ne!(running.port, 0, "{command:?} has printed no port on loopback");
        running
    }

    /// Sends an HTTP request, and returns the status and the body. `line` is the method and the
    /// path.
    pub(crate) fn ask(&self, line: &str, body: impl AsRef<[u8]>) -> (u16, String) {
        self.ask_with(line, "Host: localhost\r\n", body.as_ref())
    }

    pub(crate) fn ask_with(&self, line: &str, headers: &str, body: &[u8]) -> (u16, String) {
        let bytes = body.len();
        let head = format!(
            "{line} HTTP/1.1\r\n{headers}Connection: close\r\nContent-Length: {bytes}\r\n\r\n"
        );
        let answer = exchange(self.port, &[head.as_bytes(), body].concat());
        let (head, body) = answer.split_once("\r\n\r\n").unwrap_or_default();
        (head.split(' ').nth(1).and_then(|it| it.parse().ok()).unwrap_or(0), body.to_owned())
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Sends bytes, and returns all that comes back.
pub(crate) fn exchange(port: u16, bytes: &[u8]) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).expect("a connection");
    stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    // The server may close the connection early.
    let _ = stream.write_all(bytes);
    let _ = stream.shutdown(std::net::Shutdown::Write);
    let mut answer = Vec::new();
    let _ = stream.read_to_end(&mut answer);
    String::from_utf8_lossy(&answer).into_owned()
}

pub(crate) fn eventually(what: &str, mut is_true: impl FnMut() -> bool) {
    let began = Instant::now();
    while !is_true() {
        assert!(began.elapsed() < TIMEOUT, "not within {TIMEOUT:?}: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// A cluster of one server, which is its own majority.
pub(crate) struct Single {
    pub(crate) folder: tempfile::TempDir,
    pub(crate) peer_port: u16,
}

impl Single {
    pub(crate) fn new() -> Self {
        let folder = tempfile::TempDir::with_prefix("mes données ").expect("a folder");
        Self { folder, peer_port: free_port() }
    }

    pub(crate) fn command(&self) -> Command {
        let mut command = serve(0, &self.peer_port.to_string(), self.folder.path());
        command.args(["--timeout", "60"]);
        command
    }

    pub(crate) fn start(&self) -> Running {
        Running::start(&mut self.command())
    }
}
