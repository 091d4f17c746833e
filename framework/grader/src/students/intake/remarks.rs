//! Tells the instructor how the sources were found.

use super::names::shown;
use crate::lab::student_crates;

const SHOWN_MAX: usize = 8;
/// If a folder has more files than this, only its own name is shown.
const FILES_SHOWN_MAX: usize = 3;

/// One sentence for each unusual fact about the submission's layout. `ignored_files` may include
/// folders. `root` is the folder around the crates, or, if `taken_for` names a crate, the folder
/// that was used as that crate's `src`.
pub(super) fn remarks(
    root: &str,
    taken_for: Option<&str>,
    ignored_files: &[String],
) -> Vec<String> {
    let instead = taken_for.map(|krate| match root {
        "" => {
            format!("there is no folder `{krate}/src`; the files next to `lib.rs` are taken for it")
        }
        _ => format!("there is no folder `{krate}/src`; `{}` is taken for it", shown(root)),
    });
    let ignored_files = (!ignored_files.is_empty()).then(|| {
        let names = short(ignored_files, root);
        format!("only {} are taken; passed over: {names}", student_crates::folders())
    });
    instead.into_iter().chain(ignored_files).collect()
}

/// Abbreviates a list of names: `Cargo.toml, docs/ (12 files) and 3 more`. The names are shown
/// relative to `root`.
fn short(names: &[String], root: &str) -> String {
    let names: Vec<_> = names.iter().map(|name| name.strip_prefix(root).unwrap_or(name)).collect();
    let folder = |name| str::split_inclusive(name, '/').next().unwrap_or_default();
    let mut listed = Vec::new();
    let mut told_count = 0;
    for files in names.chunk_by(|one, next| folder(*one) == folder(*next)) {
        if listed.len() >= SHOWN_MAX {
            break;
        }
        told_count += files.len();
        match files.len() {
            ..=FILES_SHOWN_MAX => listed.extend(files.iter().copied().map(shown)),
            count => listed.push(format!("{} ({count} files)", shown(folder(files[0])))),
        }
    }
    let rest = match names.len() - told_count {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    listed.join(", ") + &rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn assert_short(names: &[&str], expected: &str) {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        assert_eq!(short(&names, "lab/"), expected);
    }

    #[test]
    fn a_few_names_are_told_and_many_are_counted() {
        assert_short(&["lab/raft/build.rs", "note.txt"], "raft/build.rs, note.txt");
        let docs = ["lab/docs/1", "lab/docs/2", "lab/docs/3/4", "lab/docs/5", "lab/target/"];
        assert_short(&docs, "docs/ (4 files), target/");
        let files = ["1", "2", "3", "4", "5", "6", "7", "8", "9", "10"];
        assert_short(&files, "1, 2, 3, 4, 5, 6, 7, 8 and 2 more");
    }
}
