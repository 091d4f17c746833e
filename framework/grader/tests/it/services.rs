//! A service that is missing or does not compile costs only the parts that need it.

use std::fs;

use crate::common::{grader, run};
use crate::small_lab::{HONEST, Lab, POINTS};

const SERVICE: &str = "pub fn serve() {}\n";

/// A lab with a crate `kvraft`, and a part 3A of five points.
fn lab() -> Lab {
    let lab = Lab::claiming();
    let change = |name, from, to| change(&lab, name, from, to);
    change("lab/Cargo.toml", "\"raft\",", "\"raft\", \"kvraft\",");
    change(
        "lab/Cargo.lock",
        "[\"raft\"]",
        "[\"kvraft\", \"raft\"]\n[[package]]\nname = \"kvraft\"\nversion = \"0.0.0\"",
    );
    change("lab/tests/Cargo.toml", "raft = ", "kvraft = { path = \"../kvraft\" }\nraft = ");
    change("lab/tests/src/lib.rs", "passes: test", "passes: test\\n3A::basic: test");
    change(
        "lab/tests/tests/battery.rs",
        "{\n",
        "{\n#[cfg(not(without = \"kvraft\"))]\nkvraft::serve();\n",
    );
    lab.write("lab/kvraft/Cargo.toml", "[package]\nname = \"kvraft\"\nedition = \"2024\"\n");
    lab.write("lab/kvraft/src/lib.rs", SERVICE);
    let part = "[part.3A]\ntitle = \"service\"\npoints = 5\ncurve = \"quadratic\"\ntests = { basic = 5 }\n";
    lab.write("points.toml", format!("{POINTS}{part}"));
    lab
}

/// The same lab with a crate `kvsrv`, and a part 1A of three points.
fn lab_with_part_1() -> Lab {
    let lab = lab();
    let change = |name, from, to| change(&lab, name, from, to);
    change("lab/Cargo.toml", "\"kvraft\",", "\"kvraft\", \"kvsrv\",");
    change(
        "lab/Cargo.lock",
        "[\"kvraft\", \"raft\"]",
        "[\"kvraft\", \"kvsrv\", \"raft\"]\n[[package]]\nname = \"kvsrv\"\nversion = \"0.0.0\"",
    );
    change("lab/tests/Cargo.toml", "kvraft = ", "kvsrv = { path = \"../kvsrv\" }\nkvraft = ");
    change("lab/tests/src/lib.rs", "3A::basic: test", "3A::basic: test\\n1A::basic: test");
    change("lab/tests/tests/battery.rs", "raft::make", "make");
    let binding = "#[cfg(not(without = \"raft\"))]\nuse raft::make;\n\
                   #[cfg(not(without = \"kvsrv\"))]\nconst _: fn() = kvsrv::serve;\n\
                   #[cfg(without = \"raft\")]\nfn make() -> bool { false }\nfn main";
    change("lab/tests/tests/battery.rs", "fn main", binding);
    lab.write("lab/kvsrv/Cargo.toml", "[package]\nname = \"kvsrv\"\nedition = \"2024\"\n");
    lab.write("lab/kvsrv/src/lib.rs", SERVICE);
    let part =
        "[part.1A]\ntitle = \"server\"\npoints = 3\ncurve = \"quadratic\"\ntests = { basic = 3 }\n";
    self::change(&lab, "points.toml", "[part.3A]", &format!("{part}[part.3A]"));
    lab
}

fn change(lab: &Lab, name: &str, from: &str, to: &str) {
    let text = fs::read_to_string(lab.folder.path().join(name)).expect(name);
    assert!(text.contains(from), "{name}");
    lab.write(name, text.replace(from, to));
}

fn submit(lab: &Lab, name: &str, raft: &str, service: &str) {
    lab.submit(name, raft);
    lab.write(&format!("submissions/{name}/kvraft/src/lib.rs"), service);
}

#[test]
fn a_broken_service_costs_only_its_own_parts() {
    let lab = lab();
    submit(&lab, "a_whole", HONEST, SERVICE);
    lab.submit("b_missing", HONEST);
    submit(&lab, "c_wrong_type", HONEST, "pub fn serve() { let _: u64 = \"text\"; }");
    submit(&lab, "d_no_function", HONEST, "");
    submit(&lab, "e_suspected", HONEST, "pub fn serve() { let include = ");
    submit(&lab, "f_broken_raft", "pub fn make() -> bool {", SERVICE);
    submit(&lab, "g_raft_lacks_a_function", "", SERVICE);
    let expected = [
        "a_whole,graded,10,5,15,15,0,",
        "b_missing,graded,10,0,10,15,0,",
        "c_wrong_type,graded,10,0,10,15,0,",
        "d_no_function,graded,10,0,10,15,0,",
        "e_suspected,graded,10,0,10,15,0,",
        "f_broken_raft,does not compile,0,0,0,15,0,1 error",
        "g_raft_lacks_a_function,does not compile,0,0,0,15,0,1 error",
    ];
    let output = lab.grade(&[]);
    assert_eq!(output.code, 1, "{}", output.err);
    let scores = lab.read("scores.csv");
    assert_eq!(scores.lines().skip(1).collect::<Vec<_>>(), expected, "{}", output.out);
    assert!(output.out.contains("c_wrong_type: kvraft does not compile"), "{}", output.out);
    assert!(lab.read("c_wrong_type/report.md").contains("kvraft/src/lib.rs:1:"));
    assert!(lab.read("c_wrong_type/build.txt").contains("mismatched types"));

    let mut merge = grader();
    merge.current_dir(&lab.folder).args(["merge", "results", "--out", "merged"]);
    assert_eq!(run(merge).code, 1);
    let merged = fs::read_to_string(lab.folder.path().join("merged/scores.csv")).expect("scores");
    assert_eq!(merged, scores, "the logs say the same");
}

#[test]
fn a_submission_does_not_compile_if_all_due_parts_need_its_broken_service() {
    let lab = lab();
    submit(&lab, "ann", HONEST, "pub fn serve() {");
    assert_eq!(lab.grade(&["3A"]).code, 5);
    lab.assert_found("ann", "does_not_compile", "kvraft/src/lib.rs:1:");
    let output = lab.grade_to("other", &["2A"]);
    assert_eq!(output.code, 0, "{}", output.err);
    assert!(
        !output.out.contains("kvraft"),
        "no due part needs it, so it is not built\n{}",
        output.out
    );
}

#[test]
fn lab_1_and_the_later_labs_do_not_need_each_other() {
    let lab = lab_with_part_1();
    let server = |name: &str, text: &str| {
        lab.write(&format!("submissions/{name}/kvsrv/src/lib.rs"), text);
    };
    submit(&lab, "a_no_server", HONEST, SERVICE);
    server("b_only_server", SERVICE);
    submit(&lab, "c_broken_raft", "pub fn make() -> bool {", SERVICE);
    server("c_broken_raft", SERVICE);
    submit(&lab, "d_broken_server", HONEST, SERVICE);
    server("d_broken_server", "pub fn serve() {");
    lab.write("submissions/e_only_src/src/lib.rs", format!("// VersionedServer\n{SERVICE}"));
    server("f_service_without_raft", SERVICE);
    lab.write("submissions/f_service_without_raft/kvraft/src/lib.rs", SERVICE);
    let expected = [
        "a_no_server,graded,0,10,5,15,18,0,",
        "b_only_server,graded,3,0,0,3,18,0,",
        "c_broken_raft,graded,3,0,0,3,18,0,",
        "d_broken_server,graded,0,10,5,15,18,0,",
        "e_only_src,graded,3,0,0,3,18,0,",
        "f_service_without_raft,graded,3,0,0,3,18,0,",
    ];
    let output = lab.grade(&[]);
    let scores = lab.read("scores.csv");
    assert_eq!(
        scores.lines().skip(1).collect::<Vec<_>>(),
        expected,
        "{}{}",
        output.out,
        output.err
    );
    assert!(output.out.contains("c_broken_raft: raft does not compile"), "{}", output.out);
}
