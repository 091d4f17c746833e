//! A folder with a fake battery and its points file; the tests run the grader on them.

use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Once, OnceLock};
use std::time::{Duration, Instant};

use serde_json::Value;
use tempfile::TempDir;

/// A fake battery with the given tests, in a folder of its own.
pub(crate) struct Fixture {
    pub(crate) folder: TempDir,
    points: String,
}

/// The output and the exit code of the grader.
pub(crate) struct GraderOutput {
    pub(crate) code: i32,
    pub(crate) out: String,
    pub(crate) err: String,
    pub(crate) wall: Duration,
}

/// The grader under test.
pub(crate) const GRADER: &str = env!("CARGO_BIN_EXE_raftlab");

const HEAD: &str = "
[runs]
virtual = 2
real = 1
[weights]
virtual = 80
real = 20
[limits]
virtual_wall_s = 1
virtual_cpu_s = 1
real_wall_s = 1
real_cpu_s = 1
memory_mib = 200
output_mib = 8
";

impl Fixture {
    /// Part 2A with these tests; each is worth ten points.
    pub(crate) fn new(tests: &[&str]) -> Self {
        let lines: String = tests.iter().map(|test| format!("{test} = 10\n")).collect();
        let points = 10 * tests.len();
        let part = format!(
            "[part.2A]\ntitle = \"fakes\"\npoints = {points}\ncurve = \"quadratic\"\n\
             [part.2A.tests]\n{lines}"
        );
        Fixture::with_points(tests, &format!("{HEAD}{part}"))
    }

    /// A fixture with these tests in part 2A, and with `points` as its whole points file.
    pub(crate) fn with_points(tests: &[&str], points: &str) -> Self {
        // In the sandbox, a run has a user of its own, who may not enter a private project.
        let public = std::fs::Permissions::from_mode(0o755);
        let folder = tempfile::Builder::new().permissions(public).tempdir().expect("a folder");
        // `cp` makes the copy. If this process wrote it, a child that another test has just forked
        // could inherit the open file, and executing it would fail with `ETXTBSY`.
        let copied =
            Command::new("cp").arg(fake_battery()).arg(folder.path().join("battery")).status();
        assert!(copied.is_ok_and(|status| status.success()), "a copy of the fake battery");
        let names: String = tests.iter().map(|test| format!("2A::{test}\n")).collect();
        std::fs::write(folder.path().join("battery.tests"), names).expect("its list");
        std::fs::write(folder.path().join("points.toml"), points).expect("its points");
        Fixture { folder, points: points.to_owned() }
    }

    /// Replaces the fake battery with the example `name`.
    pub(crate) fn with_battery(self, name: &str) -> Self {
        let copied = Command::new("cp").arg(example(name)).arg(self.path("battery")).status();
        assert!(copied.is_ok_and(|status| status.success()), "a copy of {name}");
        self
    }

    /// Replaces one piece of the points file.
    pub(crate) fn changed(self, from: &str, to: &str) -> Self {
        assert!(self.points.contains(from), "{from} is not in {}", self.points);
        let points = self.points.replacen(from, to, 1);
        std::fs::write(self.path("points.toml"), &points).expect("its points");
        Fixture { points, ..self }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Gives the tests `has_a_bug` and the like their bug, or fixes it. The battery then looks rebuilt.
    pub(crate) fn set_bug(&self, is_there: bool) {
        let script = if is_there { "touch battery.bug" } else { "rm battery.bug" };
        // File times have a coarse clock.
        let script = format!("sleep 0.02 && {script} && touch battery && sleep 0.02");
        let status = Command::new("sh").args(["-c", &script]).current_dir(&self.folder).status();
        assert!(status.is_ok_and(|status| status.success()), "{script}");
    }

    pub(crate) fn command(&self, args: &[&str]) -> Command {
        let mut command = grader();
        command
            .current_dir(&self.folder)
            .args(["--battery", "./battery", "--grading", "points.toml"])
            .args(args);
        command
    }

    /// Builds the command for a subcommand. `args` come after the flags that every command has.
    pub(crate) fn subcommand(&self, name: &str, args: &[&str]) -> Command {
        let mut command = grader();
        command
            .current_dir(&self.folder)
            .args([name, "--battery", "./battery", "--grading", "points.toml"])
            .args(args);
        command
    }

    pub(crate) fn run(&self, args: &[&str]) -> GraderOutput {
        run(self.command(args))
    }
}

pub(crate) fn grader() -> Command {
    let mut command = Command::new(GRADER);
    // Without a workspace, a release build would use its embedded copy of the lab.
    command.env("NO_COLOR", "1").env("LAB_WORKSPACE", ".");
    command
}

/// Returns `is_there`, so that a test can skip itself if the machine lacks `what`. In CI, it fails
/// the test instead.
#[track_caller]
pub(crate) fn machine_has(what: &str, is_there: bool) -> bool {
    let is_ci = std::env::var("CI").is_ok_and(|value| value == "true");
    assert!(is_there || !is_ci, "CI needs a machine with {what}");
    is_there
}

pub(crate) fn run(mut command: Command) -> GraderOutput {
    let began = Instant::now();
    let output = command.output().expect("the grader runs");
    GraderOutput {
        code: output.status.code().expect("the grader ends by itself"),
        out: String::from_utf8(output.stdout).expect("text"),
        err: String::from_utf8(output.stderr).expect("text"),
        wall: began.elapsed(),
    }
}

impl GraderOutput {
    /// The text on stdout, with `#.## s` for each time, and `#` for the framework's version.
    pub(crate) fn steady(&self) -> String {
        let framework = concat!("framework ", env!("CARGO_PKG_VERSION"));
        let out = self.out.replace(framework, "framework #");
        let mut rest = out.as_str();
        let mut steady = String::new();
        while let Some((before, after)) = rest.split_once(" s") {
            let number_bytes =
                before.bytes().rev().take_while(|byte| byte.is_ascii_digit() || *byte == b'.');
            let (text, number) = before.split_at(before.len() - number_bytes.count());
            let is_time = number.contains('.');
            steady.push_str(text);
            steady.push_str(if is_time { "#.##" } else { number });
            steady.push_str(" s");
            rest = after;
        }
        steady + rest
    }

    /// The line of the first cause, without its tests and points. Empty if all runs have passed.
    #[track_caller]
    pub(crate) fn first_cause(&self) -> &str {
        let line = self.out.lines().find(|line| line.starts_with("cause 1 of "));
        assert!(line.is_some() || self.code == 0, "{}{}", self.out, self.err);
        line.and_then(|line| line.rsplit_once(" (")).map_or("", |(cause, _)| cause)
    }

    /// The counts of the verdicts in the last line: `3 runs: 3 passed`.
    pub(crate) fn counts(&self) -> String {
        let total = self.out.lines().last().unwrap_or_default();
        total.split("; ").nth(1).unwrap_or_default().to_owned()
    }
}

/// Puts `#!/bin/sh` in front of a file, and makes it executable. Another process writes the result,
/// for the reason that [`Fixture::with_points`] gives.
pub(crate) fn make_script(path: &Path) {
    let convert =
        r#"{ echo '#!/bin/sh'; cat "$0"; } >"$0.new" && chmod +x "$0.new" && mv "$0.new" "$0""#;
    let status = Command::new("sh").args(["-c", convert]).arg(path).status();
    assert!(status.is_ok_and(|status| status.success()), "{} is a script", path.display());
}

fn fake_battery() -> &'static Path {
    static PATH: OnceLock<PathBuf> = OnceLock::new();
    PATH.get_or_init(|| example("fake_battery"))
}

/// The path of an example. `cargo test --test it` does not build the examples, so this function does.
pub(crate) fn example(name: &str) -> PathBuf {
    static BUILT: Once = Once::new();
    // The Cargo Book promises this place: `examples`, next to the binaries.
    let folder = Path::new(GRADER).parent().expect("the folder of the binary");
    BUILT.call_once(|| {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["build", "--quiet", "-p", "raftlab", "--examples", "--target-dir"]);
        cargo.arg(folder.parent().expect("the target folder"));
        if folder.ends_with("release") {
            cargo.arg("--release");
        }
        assert!(cargo.status().expect("cargo").success(), "the examples do not build");
    });
    folder.join("examples").join(name)
}

/// The paths of all values in a JSON document, such as `parts[].tests[].test`.
pub(crate) fn json_paths(value: &Value) -> BTreeSet<String> {
    fn add(value: &Value, at: &str, found: &mut BTreeSet<String>) {
        match value {
            // These two have a section of their own in the docs.
            Value::Object(_) if at.ends_with(".failure") || at.ends_with(".typed_notes[]") => {
                found.insert(at.to_owned());
            }
            Value::Object(fields) => {
                for (name, value) in fields {
                    let path = if at.is_empty() { name.clone() } else { format!("{at}.{name}") };
                    add(value, &path, found);
                }
            }
            Value::Array(values) => {
                found.insert(format!("{at}[]"));
                values.iter().for_each(|value| add(value, &format!("{at}[]"), found));
            }
            Value::Null => {}
            _ => {
                found.insert(at.to_owned());
            }
        }
    }
    let mut found = BTreeSet::new();
    add(value, "", &mut found);
    found
}

/// The fields in the first table after `text` in `docs/formats.md`.
pub(crate) fn documented_after(text: &str) -> BTreeSet<String> {
    let page = include_str!("../../../../docs/formats.md");
    let (_, page) = page.split_once(text).expect("the words");
    let rows = page.lines().skip_while(|line| !line.starts_with("|---")).skip(1);
    rows.take_while(|line| line.starts_with('|'))
        .filter_map(|line| line.split('|').nth(1))
        .flat_map(|names| names.split(','))
        .map(|name| name.trim().trim_matches('`').to_owned())
        .collect()
}

/// A zip archive with these names and contents.
pub(crate) fn zip(entries: &[(impl AsRef<str>, impl AsRef<[u8]>)]) -> Vec<u8> {
    let mut bytes = std::io::Cursor::new(Vec::new());
    let mut archive = zip::ZipWriter::new(&mut bytes);
    for (name, content) in entries {
        let options = zip::write::SimpleFileOptions::default();
        archive.start_file(name.as_ref(), options).expect("an entry");
        std::io::Write::write_all(&mut archive, content.as_ref()).expect("its content");
    }
    archive.finish().expect("an archive");
    bytes.into_inner()
}
