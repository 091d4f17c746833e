//! `raftlab`, the program behind `./grade.sh`.

#[cfg(unix)]
fn main() -> std::process::ExitCode {
    raftlab::main()
}

#[cfg(not(unix))]
fn main() -> std::process::ExitCode {
    eprintln!("error[machine]: the grader needs a Unix\nrun     the same command in WSL");
    std::process::ExitCode::from(122)
}
