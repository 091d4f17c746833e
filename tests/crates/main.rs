//! Stands for the students' crates among the default members of a hand-out.
//!
//! If the crates were default members themselves, `cargo test 2A` would compile each a second time, for
//! its unit tests. It does not compile this program at all.

fn main() {
    println!("The lab has no program to run. Try `cargo test`, or `./grade.sh --help`.");
}
