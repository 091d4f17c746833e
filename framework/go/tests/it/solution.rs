//! A copy of the correct solution, which a test edits and runs.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

pub(crate) struct Solution {
    /// The text of each file, by its path below `src`.
    files: BTreeMap<String, String>,
}

pub(crate) struct Output {
    pub(crate) text: String,
    code: Option<i32>,
}

fn read_all(root: &Path) -> BTreeMap<String, String> {
    let mut files = BTreeMap::new();
    let mut paths = vec![root.to_owned()];
    while let Some(path) = paths.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            paths.extend(entries.map(|it| it.expect("an entry").path()));
        } else {
            let name = path.strip_prefix(root).expect("a file below").display().to_string();
            files.insert(name, fs::read_to_string(path).expect("a text"));
        }
    }
    files
}

impl Solution {
    /// The correct solution of Raft and `kvraft`.
    pub(crate) fn correct() -> Self {
        Self::from_folders(&["raft/", "kvraft/"])
    }

    pub(crate) fn lab_1() -> Self {
        Self::from_folders(&["kvsrv1/", "kvtest1/", "tester1/"])
    }

    pub(crate) fn lab_4() -> Self {
        Self::from_folders(&["raft/", "shardctrler/", "shardkv/"])
    }

    /// The correct solution of Raft, `rsm` and `kvraft1`, as in the first copies of 2025.
    pub(crate) fn present() -> Self {
        Self::from_folders(&["raft/", "kvraft1/", "kvsrv1/rpc/", "kvtest1/", "tester1/"])
    }

    /// The same with `kvsrv1` and `shardkv1`.
    pub(crate) fn sharded() -> Self {
        Self::from_folders(&["raft/", "kvraft1/", "kvsrv1/", "kvtest1/", "tester1/", "shardkv1/"])
    }

    fn from_folders(folders: &[&str]) -> Self {
        let prefixes = [folders, &["go.mod", "labgob/", "labrpc/"]].concat();
        let mut files = read_all(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/src"));
        files.retain(|name, _| prefixes.iter().any(|prefix| name.starts_with(prefix)));
        Self { files }
    }

    /// Replaces `old` everywhere.
    #[track_caller]
    pub(crate) fn edit(self, old: &str, new: &str) -> Self {
        self.edit_in("", old, new)
    }

    #[track_caller]
    pub(crate) fn edit_in(mut self, path: &str, old: &str, new: &str) -> Self {
        let texts = self
            .files
            .iter_mut()
            .filter(|(name, text)| name.starts_with(path) && text.contains(old));
        let texts = Vec::from_iter(texts);
        assert!(!texts.is_empty(), "the solution has no `{old}`");
        texts.into_iter().for_each(|(_, text)| *text = text.replace(old, new));
        self
    }

    pub(crate) fn with(mut self, name: &str, text: &str) -> Self {
        self.files.insert(name.to_owned(), text.to_owned());
        self
    }

    pub(crate) fn without(mut self, path: &str) -> Self {
        self.files.retain(|name, _| !name.starts_with(path));
        self
    }

    pub(crate) fn moved(self, from: &str, to: &str) -> Self {
        let moved = |name: String| {
            name.strip_prefix(from).map_or(name.clone(), |rest| format!("{to}{rest}"))
        };
        Self { files: self.files.into_iter().map(|(name, text)| (moved(name), text)).collect() }
    }

    /// The first line with `code`, as `file:line`.
    pub(crate) fn line_of(&self, code: &str) -> String {
        let find = |(name, text): (&String, &String)| {
            Some(format!("{name}:{}", text.lines().position(|line| line.contains(code))? + 1))
        };
        self.files.iter().find_map(find).expect(code)
    }

    /// The prefix with which a report's source excerpt marks the line that has `code`.
    pub(crate) fn marked(&self, code: &str) -> String {
        let place = self.line_of(code);
        format!(">{:>4} | ", place.rsplit(':').next().expect("a number"))
    }

    pub(crate) fn run(&self, arguments: &str) -> Output {
        self.run_with(arguments, &[])
    }

    pub(crate) fn run_with(&self, arguments: &str, variables: &[(&str, &str)]) -> Output {
        self.run_by(arguments, |command| command.envs(variables.iter().copied()).output())
    }

    /// Writes the solution to a folder, and lets `execute` run the command on it. Also checks that
    /// the run leaves the user's folder unchanged.
    pub(crate) fn run_by(
        &self,
        arguments: &str,
        execute: impl FnOnce(&mut Command) -> std::io::Result<std::process::Output>,
    ) -> Output {
        let home = TempDir::new().expect("a folder");
        for (name, text) in &self.files {
            let path = home.path().join("my lab/src").join(name);
            fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
            fs::write(path, text).expect("a file");
        }
        let before = read_all(home.path());
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftlab-go"));
        command
            .args(["my lab", "--seed=1", "--jobs=1"])
            .args(arguments.split_whitespace())
            .current_dir(&home)
            .env("RAFTLAB_GO_SOURCES", env!("CARGO_MANIFEST_DIR"))
            .env("RAFTLAB_GO_CACHE", env!("CARGO_TARGET_TMPDIR"));
        let output = execute(&mut command).expect("the runner starts");
        assert!(read_all(home.path()) == before, "the command has changed the user's files");
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        Output { text, code: output.status.code() }
    }
}

impl Output {
    #[track_caller]
    pub(crate) fn exits(self, code: i32) -> Self {
        assert_eq!(self.code, Some(code), "{}", self.text);
        self
    }

    /// Checks that no run has failed, not even for a requirement that is specific to this lab.
    #[track_caller]
    pub(crate) fn passes(self) -> Self {
        self.exits(0).lacks("Requirements of this lab")
    }

    #[track_caller]
    pub(crate) fn says(self, text: &str) -> Self {
        assert!(self.has(text), "expected `{text}` in\n{}", self.text);
        self
    }

    #[track_caller]
    pub(crate) fn lacks(self, text: &str) -> Self {
        assert!(!self.has(text), "expected no `{text}` in\n{}", self.text);
        self
    }

    /// Whether the output has `text`, even if the report has wrapped it over several lines.
    fn has(&self, text: &str) -> bool {
        let unbroken = self.text.replace("\n            ", " ").replace("\n      ", " ");
        self.text.contains(text) || unbroken.contains(text)
    }

    /// The rest of the first line that begins with `label`.
    #[track_caller]
    pub(crate) fn after(&self, label: &str) -> &str {
        self.text.lines().find_map(|line| line.strip_prefix(label)).expect(&self.text)
    }
}
