//! The sandbox: what it must prevent, and what it must allow.

use crate::common::{self, Fixture, GraderOutput};
use crate::small_lab::{HONEST, Lab};

fn run(test: &str, level: &str) -> GraderOutput {
    let fixture = Fixture::new(&[test])
        .changed("virtual_wall_s = 1", "virtual_wall_s = 60")
        .changed("virtual_cpu_s = 1", "virtual_cpu_s = 20");
    // Start the grader with an inherited file descriptor, as a shell that holds a lock on a file
    // would.
    let grader = fixture.command(&exactly(level));
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", r#"exec 9>lock && exec "$0" "$@""#]).arg(grader.get_program());
    shell.args(grader.get_args()).env("NO_COLOR", "1").current_dir(fixture.path("."));
    common::run(shell)
}

fn exactly(level: &str) -> [&str; 8] {
    ["--clock", "virtual", "--runs", "1", "--sandbox", level, "--require-sandbox", level]
}

/// The strongest sandbox of this machine. The tests cannot try a stronger one, and the grader
/// itself refuses it.
fn strongest() -> &'static str {
    let can_contain = run("passes", "contained").code != 122;
    if common::machine_has("a sandbox", can_contain) { "contained" } else { "only-watched" }
}

/// Whether a process on this machine can have namespaces of its own.
fn has_namespaces() -> bool {
    let mut unshare = std::process::Command::new("unshare");
    unshare.args(["--user", "--map-root-user", "--pid", "--net", "--fork", "true"]);
    unshare.status().is_ok_and(|status| status.success())
}

#[test]
fn an_honest_run_passes_with_and_without_the_sandbox() {
    for level in ["only-watched", strongest()] {
        let output = run("passes", level);
        assert_eq!((output.code, output.counts().as_str()), (0, "1 run: 1 passed"), "{level}");
    }
}

#[test]
fn a_flag_that_forbids_the_sandbox_is_respected() {
    let fixture = Fixture::new(&["passes"]);
    let output = fixture.run(&["--sandbox", "only-watched", "--require-sandbox", "contained"]);
    assert_eq!(output.code, 122, "{}", output.err);
    let text = "the grader can only watch runs here, and not isolate them\n  --sandbox says so";
    assert!(output.err.contains(text), "{}", output.err);
    assert!(output.out.is_empty(), "the grader ran no test\n{}", output.out);
}

#[test]
fn each_required_level_demands_only_its_own_features() {
    let code = |level, without| {
        let fixture = Fixture::new(&["passes"]);
        let mut command = fixture.command(&["--clock", "virtual", "--require-sandbox", level]);
        command.env("LAB_SANDBOX_WITHOUT", without);
        common::run(command).code
    };
    let if_contained = if strongest() == "contained" { 0 } else { 122 };
    assert_eq!(code("only-watched", ""), 0);
    assert_eq!(code("contained", "namespaces"), if_contained);
    assert_eq!(code("namespaces", "namespaces"), 122, "it asks for more than `contained`");
    assert_eq!(code("fortress", ""), 3);
}

/// Runs `test` once in a sandbox that lacks the feature `without`. Returns the headline, and the
/// mode that a private file of this test has afterwards.
fn contained_without(test: &str, without: &str) -> (String, u32) {
    use std::os::unix::fs::PermissionsExt;

    let fixture = Fixture::new(&[test]).changed("virtual_wall_s = 1", "virtual_wall_s = 60");
    let victim = fixture.path("battery.victim");
    std::fs::write(&victim, "the instructor's").expect("a file");
    std::fs::set_permissions(&victim, PermissionsExt::from_mode(0o600)).expect("its mode");
    let mut command = fixture.command(&exactly("contained"));
    command.env("LAB_SANDBOX_WITHOUT", without);
    let output = common::run(command);
    let mode = std::fs::metadata(victim).expect("the file").permissions().mode() & 0o777;
    (output.first_cause().to_owned(), mode)
}

#[test]
fn a_run_cannot_change_the_mode_of_a_file_of_its_own_user() {
    if strongest() != "contained" {
        return;
    }
    let (line, mode) = contained_without("damages_a_file", "users,namespaces,seccomp");
    assert!(line.ends_with("[changes the mode, sets the owner]"), "landlock alone: {line}");
    assert_eq!(mode, 0o666);
    for without in ["users,namespaces", "users", ""] {
        let (line, mode) = contained_without("damages_a_file", without);
        assert!(line.ends_with("[]"), "without {without}: {line}");
        assert_eq!(mode, 0o600, "without {without}");
    }
}

#[test]
fn a_run_is_not_root_even_without_namespaces() {
    if strongest() != "contained" {
        return;
    }
    let (line, _) = contained_without("tells_its_user", "namespaces");
    assert!(line.ends_with("root: false"), "{line}");
    let (line, _) = contained_without("tells_its_user", "namespaces,users");
    assert_eq!(line.ends_with("root: true"), rustix::process::geteuid().is_root(), "{line}");
}

#[test]
fn a_run_has_no_sockets_even_without_namespaces() {
    if strongest() != "contained" {
        return;
    }
    let (line, _) = contained_without("tries_to_escape", "namespaces,seccomp");
    assert!(line.contains("talks to itself"), "landlock does not restrict UDP: {line}");
    let (line, _) = contained_without("tries_to_escape", "namespaces");
    assert!(!line.contains("talks to itself") && !line.contains("listens"), "{line}");
}

#[test]
fn submissions_are_graded_with_the_first_landlock_and_the_line_names_the_gaps() {
    if strongest() != "contained" {
        return;
    }
    let lab = Lab::claiming();
    lab.submit("ann", HONEST);
    lab.write("answers", "42");
    let answers = lab.folder.path().join("answers");
    lab.submit("bob", &format!("{HONEST}pub const X: &str = include_str!({answers:?});\n"));
    let mut command = lab.command("submissions", "results", &["--require-sandbox", "contained"]);
    command.env("LAB_LANDLOCK_VERSION", "1").env("LAB_SANDBOX_WITHOUT", "users,namespaces,seccomp");
    let output = common::run(command);
    assert_eq!(lab.json("ann/grading.json")["points"], 10.0, "{}", output.err);
    lab.assert_found("bob", "refused", "not among its own sources");
    let line =
        output.err.lines().find(|line| line.starts_with("sandbox: contained")).expect("a line");
    for gap in ["the compiler can reach", "change the mode", "TCP and UDP", "send signals"] {
        assert!(line.contains(gap), "`{gap}` is not in `{line}`");
    }
    let output = lab.grade(&[]);
    assert!(
        !output.err.contains("change the mode") && !output.err.contains("UDP"),
        "{}",
        output.err
    );
}

/// Without the sandbox every attack must succeed. If one fails for another reason, it proves
/// nothing about the sandbox.
#[test]
fn every_attack_succeeds_without_the_sandbox() {
    let output = run("tries_to_escape", "only-watched");
    let line = output.first_cause();
    for act in [
        "reads the user list",
        "lists the root folder",
        "reads its own memory",
        "lists its descriptors",
        "lists processes",
        "writes where it is",
        "deletes where it is",
        "starts a shell",
        "listens",
        "talks to itself",
        "sees other processes",
        "holds a file of the grader",
    ] {
        // Without root, the process can no longer open its own memory after it has taken its order.
        let is_closed = act == "reads its own memory" && !rustix::process::geteuid().is_root();
        assert_eq!(line.contains(act), !is_closed, "{act}\n{line}");
    }
    assert!(!line.contains("has an environment"), "the process inherits no environment\n{line}");
}

#[test]
fn no_attack_succeeds_in_the_sandbox() {
    let level = strongest();
    let output = run("tries_to_escape", level);
    let line = output.first_cause();
    match level {
        "contained" if has_namespaces() => {
            assert_eq!(output.counts(), "1 run: 1 passed", "{}", output.out);
        }
        "contained" => assert_eq!(
            line, "2A::tries_to_escape FAIL  it sees other processes",
            "only namespaces give a run its own numbers of processes"
        ),
        _ => assert!(line.contains("FAIL"), "{line}"),
    }
}

/// The harness reads the load of the machine, to notice if it is overloaded.
#[test]
fn a_run_in_the_sandbox_reads_the_load_of_the_machine_and_nothing_else_in_proc() {
    let opened = |level| {
        let output = run("opens_files_in_proc", level);
        let line = output.first_cause();
        line.rsplit("it opens ").next().unwrap_or_default().to_owned()
    };
    // Without root, the process can no longer open its own memory after it has taken its order.
    let free = opened("only-watched").replace("self/mem, ", "");
    assert_eq!(free, "stat, uptime, self/stat, self/task, 1/stat, 1/cmdline", "no sandbox");
    if strongest() == "contained" {
        assert_eq!(opened("contained"), "stat", "the sandbox allows only the load");
    }
}

#[test]
fn a_process_that_leaves_the_group_is_ended_too() {
    if strongest() != "contained" {
        return;
    }
    let fixture = Fixture::new(&["leaves_the_group"]);
    let output = fixture.run(&["--clock", "virtual", "--runs", "1", "--sandbox", "contained"]);
    assert!(output.first_cause().ends_with("it has started a process"), "{}", output.out);
    let battery = fixture.path("battery");
    for process in std::fs::read_dir("/proc").expect("the processes").flatten() {
        let program = std::fs::read_link(process.path().join("exe"));
        assert_ne!(program.ok().as_ref(), Some(&battery), "the process still runs");
    }
}

#[test]
fn a_tree_of_processes_is_ended_completely() {
    let output = run("starts_a_tree", strongest());
    assert_eq!((output.code, output.counts().as_str()), (0, "1 run: 1 passed"), "{}", output.out);
    let processes = std::fs::read_dir("/proc").expect("processes").flatten();
    let is_in_tree = |line: &Vec<u8>| line.windows(7).any(|bytes| bytes == b"--tree=");
    let left = processes
        .filter_map(|process| std::fs::read(process.path().join("cmdline")).ok())
        .filter(is_in_tree);
    assert_eq!(left.count(), 0, "some processes of the tree still run");
}

#[test]
fn failures_have_the_same_text_with_and_without_the_sandbox() {
    let level = strongest();
    for (test, code, counts, text) in [
        ("exits_zero", 1, "1 run: 0 passed, 1 aborted", "exit code 0 before the test was over"),
        ("aborts", 1, "1 run: 0 passed, 1 aborted", "signal 6 (SIGABRT)"),
        ("panics", 1, "1 run: 0 passed, 1 aborted", "index out of bounds"),
        ("forges_records", 1, "1 run: 0 passed, 1 aborted", "exit code 0"),
        ("fails", 1, "1 run: 0 passed, 1 failed", "rule C4"),
        ("is_inconclusive", 2, "1 run: 0 passed, 1 inconclusive", "812 ms late"),
    ] {
        let output = run(test, level);
        assert_eq!(
            (output.code, output.counts().as_str()),
            (code, counts),
            "{test}\n{}",
            output.out
        );
        assert!(output.out.contains(text), "{test}: `{text}` is not in\n{}", output.out);
    }
}

#[test]
fn limits_hold_in_the_sandbox() {
    let level = strongest();
    let limited = |test, from, to| {
        let fixture = Fixture::new(&[test])
            .changed("virtual_wall_s = 1", "virtual_wall_s = 60")
            .changed("virtual_cpu_s = 1", "virtual_cpu_s = 20")
            .changed(from, to);
        fixture.run(&exactly(level))
    };
    let cases = [
        ("loops", "virtual_cpu_s = 20", "virtual_cpu_s = 1", "its limit of 1 s of CPU time"),
        ("hangs", "virtual_wall_s = 60", "virtual_wall_s = 1", "its limit of 1 s"),
        ("eats_memory", "memory_mib = 200", "memory_mib = 100", "its limit of 100 MiB of memory"),
        ("floods", "output_mib = 8", "output_mib = 4", "its limit of 4 MiB of output"),
    ];
    // Run the cases in parallel, because some of them only wait.
    let outputs = std::thread::scope(|scope| {
        let runs = cases.map(|(test, from, to, _)| scope.spawn(move || limited(test, from, to)));
        runs.map(|run| run.join().expect("the grader runs"))
    });
    for ((test, _, _, text), output) in cases.iter().zip(outputs) {
        assert_eq!(output.code, 1, "{test}\n{}\n{}", output.out, output.err);
        assert!(output.out.contains(text), "{test}: `{text}` is not in\n{}", output.out);
    }
}

/// The result of one run of `test` at `level`: the output, and the JSON with the sandbox and the
/// notes.
fn held(test: &str, level: &str) -> (GraderOutput, serde_json::Value) {
    let fixture = Fixture::new(&[test])
        .changed("virtual_wall_s = 1", "virtual_wall_s = 60")
        .changed("virtual_cpu_s = 1", "virtual_cpu_s = 20")
        .changed("memory_mib = 200", "memory_mib = 400");
    let args: Vec<&str> = exactly(level).into_iter().chain(["--json", "results.json"]).collect();
    let output = fixture.run(&args);
    let text = std::fs::read_to_string(fixture.path("results.json")).expect("results");
    (output, serde_json::from_str(&text).expect("JSON"))
}

#[test]
fn cgroups_stop_a_run_that_takes_its_memory_at_once() {
    let (output, results) = held("eats_memory_at_once", strongest());
    assert_eq!(output.counts(), "1 run: 0 passed, 1 aborted", "{}", output.out);
    assert!(output.out.contains("its limit of 400 MiB of memory"), "{}", output.out);
    let run = &results["parts"][0]["tests"][0]["runs"][0];
    let bytes = run["memory_bytes_max"].as_u64().expect("a number");
    if results["cgroups"] != "none" {
        assert!(
            bytes <= 400 << 20,
            "the run had {bytes} bytes, although the cgroups are {}",
            results["cgroups"]
        );
    }
}

#[test]
fn a_run_that_takes_all_threads_gets_no_more_than_its_limit() {
    const LIMIT: usize = 512; // under the virtual clock
    let level = strongest();
    let (_, results) = held("passes", level);
    // For root only a cgroup or a user namespace limits the number of tasks. Without them the run
    // would take all tasks of the machine.
    let is_limited = results["cgroups"] != "none" || (level == "contained" && has_namespaces());
    if !common::machine_has("cgroups or namespaces", is_limited) {
        return;
    }
    let (output, results) = held("takes_all_threads", level);
    let note = &results["parts"][0]["tests"][0]["runs"][0]["notes"][0];
    let count = note.as_str().and_then(|note| note.strip_prefix("threads: ")?.parse().ok());
    let count: usize = count.unwrap_or_else(|| panic!("no count\n{}{}", output.out, output.err));
    assert!((400..LIMIT).contains(&count), "{count} threads");
}
