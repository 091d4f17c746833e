//! The JSON that the Go program `prepare` prints: a solution's layout, its description, or a
//! problem.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::package::Package;
use crate::error::Error;

/// The locations of a solution's packages.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Layout {
    /// The folder of each testable package, by [`Package::name`].
    packages: BTreeMap<String, PathBuf>,
    /// The names of all folders with Go files in the solution's root.
    pub(crate) folders: Vec<String>,
}

impl Layout {
    pub(crate) fn has(&self, package: Package) -> bool {
        self.packages.contains_key(package.name())
    }
}

/// The facts that Go's type checker has found in a solution.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Description {
    /// The folder that contains the packages. All file paths are relative to it.
    pub(crate) root: PathBuf,
    /// The year of the course.
    pub(crate) edition: u32,
    /// Whether its Raft has a `Kill` that MIT's tests call.
    pub(crate) has_kill: bool,
    /// Whether Raft has the snapshot interface of 2021 and later.
    pub(crate) has_snapshots: bool,
    /// The number of servers in the store of `shardkv1` if that is a `kvraft1`, and otherwise 0.
    pub(crate) store_replicas: usize,
    /// The parts that are not written yet, each with the evidence. The keys `groups`, `moves` and
    /// `snapshots` stand for further steps of a sharded service's first part.
    pub(crate) unwritten: BTreeMap<String, String>,
    pub(crate) methods: Vec<Method>,
    /// The user's own files, each with the line ranges of its wrappers: functions that only lock,
    /// call, save or log. Reports name a wrapper's caller instead.
    pub(crate) files: BTreeMap<String, Vec<(u32, u32)>>,
    /// The environment variables that the code reads.
    pub(crate) environment: BTreeSet<String>,
    /// The name for the goroutines that each `go` statement starts, by `file:line`.
    pub(crate) goroutines: BTreeMap<String, String>,
    /// The statements of the solution. The guest identifies each by its index in this list.
    pub(crate) statements: Vec<Statement>,
}

/// The lines of a statement, without its nested blocks.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Statement {
    pub(crate) file: String,
    pub(crate) first: u32,
    pub(crate) last: u32,
    /// The name of the enclosing function. Empty outside a declared function.
    pub(crate) function: String,
}

/// An RPC handler.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Method {
    pub(crate) service: String,
    pub(crate) name: String,
    pub(crate) fields: Vec<Field>,
    /// The paths of the fields that gob does not send.
    pub(crate) unexported: Vec<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Field {
    /// For example `args.Entries.Term`, or `reply.Success`.
    pub(crate) path: String,
    pub(crate) kind: FieldKind,
    /// For a field of a reply, the constants that it may hold according to the source.
    #[serde(default)]
    pub(crate) codes: Vec<Code>,
}

/// A status code. The name of a literal is its source text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Code {
    pub(crate) name: String,
    pub(crate) value: CodeValue,
    /// IDs of the conditions and `switch` cases in the source that test for this code.
    #[serde(default)]
    pub(crate) tests: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(untagged)]
pub(crate) enum CodeValue {
    Integer(i64),
    Text(String),
}

impl fmt::Display for CodeValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Integer(number) => number.fmt(f),
            Self::Text(text) => text.fmt(f),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum FieldKind {
    Integer,
    Boolean,
    Text,
    Bytes,
    Interface,
    List,
    Other,
}

impl Method {
    /// Returns the list field whose elements contain `field`, if there is one.
    pub(crate) fn list_around(&self, field: &Field) -> Option<&Field> {
        let is_around = |it: &&Field| field.path.starts_with(&format!("{}.", it.path));
        self.fields.iter().filter(|it| it.kind == FieldKind::List).find(is_around)
    }
}

impl Description {
    /// Converts a path in a traceback to a path from `root`. `None` unless the file is the user's.
    pub(crate) fn own_file<'a>(&self, compiled: &'a str) -> Option<&'a str> {
        compiled.strip_prefix("/course/src/").filter(|file| self.files.contains_key(*file))
    }

    /// The place of the last statement of `function`, as `file:line`.
    pub(crate) fn last_line_of(&self, function: &str) -> Option<String> {
        let own = self.statements.iter().filter(|it| it.function == function);
        own.max_by_key(|it| it.first).map(|it| format!("{}:{}", it.file, it.first))
    }

    pub(crate) fn read_source(&self, file: &str) -> Option<String> {
        self.files.get(file)?;
        Some(std::fs::read_to_string(self.root.join(file)).ok()?.replace('\t', "    "))
    }
}

/// An error that `prepare` reports. The variants match the kinds in its calls of `problemf`.
#[derive(Deserialize)]
#[serde(tag = "kind", content = "message", rename_all = "snake_case")]
pub(super) enum Problem {
    Folder(String),
    Compile(String),
    Module(String),
    Interface(String),
    Unsupported(String),
    Toolchain(String),
    Machine(String),
}

impl From<Problem> for Error {
    fn from(problem: Problem) -> Self {
        match problem {
            Problem::Folder(why) => Error::usage(
                why,
                "the same command with the folder of one solution, such as ~/6.5840",
            ),
            Problem::Compile(errors) => Error::build(
                format!("the solution does not compile\n{errors}"),
                "go build        in the folder of that package",
            ),
            Problem::Module(imports) => Error::build(
                format!("a module is missing, and this command downloads nothing\n{imports}"),
                "go build        in the folder of your package, then the same command again",
            ),
            Problem::Interface(why) => Error::build(
                format!("the solution does not have the interface of MIT's lab\n{why}"),
                "the same command when the signatures are those of the course's skeleton",
            ),
            Problem::Toolchain(why) => {
                Error::toolchain(format!("the runtime of this Go release is not supported\n{why}"))
            }
            Problem::Unsupported(errors) => Error::own(&format!(
                "`go build` accepts it, but its copy does not compile to WebAssembly:\n{errors}"
            )),
            Problem::Machine(why) => Error::machine(why),
        }
    }
}
