//! A very small framework, with a folder of submissions to grade.

use std::fs;
use std::io::Write;
use std::process::{Command, Stdio};
use std::sync::OnceLock;

use serde_json::Value;
use tempfile::TempDir;

use crate::common::{GraderOutput, grader, run};

/// A framework whose battery has one test, which calls `raft::make`.
pub(crate) struct Lab {
    pub(crate) folder: TempDir,
}

pub(crate) const POINTS: &str = "
real_only_if_virtual_passes = true
[runs]
virtual = 2
real = 1
[weights]
virtual = 80
real = 20
[limits]
virtual_wall_s = 60
virtual_cpu_s = 20
real_wall_s = 60
real_cpu_s = 20
memory_mib = 200
output_mib = 8
[part.2A]
title = \"fakes\"
points = 10
curve = \"quadratic\"
[part.2A.tests]
passes = 10
";

impl Lab {
    /// A lab whose runs send no record. Its reference is [`GOOD`].
    pub(crate) fn new() -> Self {
        static BUILT: OnceLock<Vec<u8>> = OnceLock::new();
        Lab::unpacked(BUILT.get_or_init(|| Lab::built(SILENT, GOOD)))
    }

    /// A lab with the battery [`CLAIMING`]. Its reference is [`HONEST`].
    pub(crate) fn claiming() -> Self {
        static BUILT: OnceLock<Vec<u8>> = OnceLock::new();
        Lab::unpacked(BUILT.get_or_init(|| Lab::built(CLAIMING, HONEST)))
    }

    fn unpacked(archive: &[u8]) -> Self {
        let lab = Lab { folder: TempDir::new().expect("a folder") };
        // Another process writes the files, for the reason that `Fixture::with_points` gives.
        let mut tar = Command::new("tar");
        tar.args(["-x", "-f", "-"]).current_dir(&lab.folder).stdin(Stdio::piped());
        let mut tar = tar.spawn().expect("tar starts");
        tar.stdin.take().expect("a pipe").write_all(archive).expect("tar reads");
        assert!(tar.wait().expect("tar ends").success(), "the lab is unpacked");
        fs::create_dir(lab.folder.path().join("submissions")).expect("a folder");
        lab
    }

    /// Builds a lab by grading once, and returns it as a tar archive. The tests unpack copies of
    /// it, so they share one build of the framework.
    fn built(battery: &str, reference: &str) -> Vec<u8> {
        let lab = Lab { folder: TempDir::new().expect("a folder") };
        let package = |name: &str| format!("[package]\nname = \"{name}\"\nedition = \"2024\"\n");
        let root = "[workspace]\nresolver = \"3\"\nmembers = [\"raft\", \"tests\"]\n\
                    [profile.grade]\ninherits = \"release\"\nlto = \"off\"\nopt-level = 0\n";
        lab.write("lab/Cargo.toml", root);
        let lock = "version = 4\n[[package]]\nname = \"lab-tests\"\nversion = \"0.0.0\"\n\
                    dependencies = [\"raft\"]\n[[package]]\nname = \"raft\"\nversion = \"0.0.0\"\n";
        lab.write("lab/Cargo.lock", lock);
        let forbids = "[lints.rust]\nunsafe_code = \"forbid\"\n";
        lab.write("lab/raft/Cargo.toml", format!("{}{forbids}", package("raft")));
        lab.write("lab/raft/src/lib.rs", reference);
        let needs = "[dev-dependencies]\nraft = { path = \"../raft\" }\n[[test]]\nname = \"battery\"\n\
                     harness = false\n";
        lab.write("lab/tests/Cargo.toml", format!("{}{needs}", package("lab-tests")));
        lab.write("lab/tests/src/lib.rs", battery);
        let binary = "fn main() {\n    lab_tests::main(raft::make);\n}\n";
        lab.write("lab/tests/tests/battery.rs", binary);
        lab.write("points.toml", POINTS);
        lab.submit("first", reference);
        lab.grade(&[]);
        lab.assert_found("first", "graded", "");
        let mut tar = Command::new("tar");
        tar.args(["-c", "-f", "-", "lab", "points.toml"]).current_dir(&lab.folder);
        tar.output().expect("tar runs").stdout
    }

    pub(crate) fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        let path = self.folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, bytes).expect("a file");
    }

    /// A submission that is a folder with one source.
    pub(crate) fn submit(&self, name: &str, source: &str) {
        self.write(&format!("submissions/{name}/raft/src/lib.rs"), source);
    }

    pub(crate) fn grade(&self, args: &[&str]) -> GraderOutput {
        self.grade_to("results", args)
    }

    pub(crate) fn grade_to(&self, out: &str, args: &[&str]) -> GraderOutput {
        run(self.command("submissions", out, args))
    }

    /// The command that grades these submissions.
    pub(crate) fn command(&self, submissions: &str, out: &str, args: &[&str]) -> Command {
        let mut command = grader();
        command
            .current_dir(&self.folder)
            .env("LAB_WORKSPACE", "lab")
            .env_remove("CARGO_TARGET_DIR")
            .args([submissions, "--out", out, "--grading", "points.toml"])
            .args(if args.contains(&"--clock") { &[][..] } else { &["--clock", "virtual"] })
            .args(args);
        command
    }

    pub(crate) fn read(&self, name: &str) -> String {
        fs::read_to_string(self.folder.path().join("results").join(name))
            .unwrap_or_else(|error| panic!("{name}: {error}"))
    }

    /// Runs a command other than a grading.
    pub(crate) fn run(&self, args: &[&str]) -> GraderOutput {
        let mut command = grader();
        command
            .current_dir(&self.folder)
            .env("LAB_WORKSPACE", "lab")
            .env_remove("CARGO_TARGET_DIR");
        command.args(args);
        run(command)
    }

    /// For each row of the table in `file`, its cells in the columns `names`, joined by blanks.
    pub(crate) fn columns(&self, file: &str, names: &[&str]) -> Vec<String> {
        let bytes = fs::read(self.folder.path().join(file)).expect(file);
        let text = encoding_rs::UTF_8.decode(&bytes).0;
        let separator = if file.ends_with(".xls") { b'\t' } else { b',' };
        let mut table = csv::ReaderBuilder::new().delimiter(separator).from_reader(text.as_bytes());
        let head = table.headers().expect("headings").clone();
        let place = |name: &&str| head.iter().position(|heading| heading == *name);
        let places: Vec<usize> = names.iter().map(|name| place(name).expect(&text)).collect();
        let line = |row: csv::StringRecord| {
            places.iter().map(|at| &row[*at]).collect::<Vec<_>>().join(" ")
        };
        table.records().map(|row| line(row.expect("a row"))).collect()
    }

    pub(crate) fn json(&self, name: &str) -> Value {
        serde_json::from_str(&self.read(name)).expect("JSON")
    }

    /// Checks the status and the message of a submission.
    #[track_caller]
    pub(crate) fn assert_found(&self, name: &str, status: &str, says: &str) {
        let found = self.json(&format!("{name}/grading.json"));
        assert_eq!(found["status"], status, "{name}: {}", found["message"]);
        let message = found["message"].as_str().expect("text");
        assert!(message.contains(says), "{name}: `{says}` is not in `{message}`");
        assert_eq!(message.is_empty(), status == "graded", "{name}: {message}");
    }
}

pub(crate) const GOOD: &str = "pub fn make() {\n    println!(\"made\");\n}\n";

/// The source for [`CLAIMING`] that does not tamper.
pub(crate) const HONEST: &str = "pub fn make() -> bool {\n    false\n}\n";

/// The source for [`CLAIMING`] whose runs are aborted.
pub(crate) const PANICKING: &str = "pub fn make() -> bool {\n    panic!(\"no leader\")\n}\n";

/// A battery that calls `raft::make`, and sends no record.
const SILENT: &str = r#"
pub fn main(make: fn()) {
    if std::env::args().any(|arg| arg == "--list") {
        return println!("2A::passes: test");
    }
    // It takes no series of orders, so each run gets a sandbox of its own.
    if std::env::var("LAB_RECORD").as_deref() != Ok("series") { make() }
}
"#;

/// A battery whose runs pass, except for controls. If `raft::make` returns true, it passes the
/// controls too.
pub(crate) const CLAIMING: &str = r#"
pub fn main(tampers: fn() -> bool) {
    if std::env::args().any(|arg| arg == "--list") {
        return println!("2A::passes: test");
    }
    // It takes no series of orders, so each run gets a sandbox of its own.
    if std::env::var("LAB_RECORD").as_deref() == Ok("series") { return }
    let lines: Vec<String> = std::io::stdin().lines().map_while(Result::ok).collect();
    let [order, nonce] = lines.as_slice() else { return };
    let fails = !tampers() && order.contains("\"is_control\":true");
    let (outcome, failure) = if fails { ("fail", "{\"symptom\":\"a control\"}") } else { ("pass", "null") };
    println!(
        "{{\"nonce\":\"{nonce}\",\"finding\":{{\"outcome\":\"{outcome}\",\"failure\":{failure},\
         \"panicked\":false,\"notes\":[],\"figures\":{{\"time\":{{\
         \"secs\":1,\"nanos\":0}},\"peer_count\":3,\"rpc_count\":1,\"byte_count\":1,\
         \"command_count\":1}},\"event_hash\":null,\"lateness\":null}}}}"
    );
}
"#;
