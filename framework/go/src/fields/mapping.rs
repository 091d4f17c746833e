//! The mapping: for each RPC of Raft, the Go field that has each role, that is, each field of the
//! paper.

use std::collections::BTreeMap;
use std::fmt;

use lab_harness::cluster::Capability;
use serde::{Deserialize, Serialize};

use super::role::{Role, Rpc, Spelling};
use crate::build::Code;

/// The mapping of each method of Raft that is in use.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Mapping(pub(super) BTreeMap<String, MethodMapping>);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct MethodMapping {
    pub(super) service: String,
    pub(super) rpc: Rpc,
    pub(super) fields: BTreeMap<Role, Source>,
    /// For each role without a field, the Go fields that the probe has not ruled out.
    pub(super) candidates: BTreeMap<Role, Vec<String>>,
}

/// How to compute the paper's value from a Go field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Source {
    pub(super) path: String,
    pub(crate) offset: i64,
    pub(crate) is_negated: bool,
    /// Status codes. If this list is not empty, the paper's boolean is whether the field holds one
    /// of them.
    pub(crate) codes: Vec<Code>,
}

impl Source {
    pub(super) fn plain(path: &str) -> Self {
        Self { path: path.to_owned(), offset: 0, is_negated: false, codes: Vec::new() }
    }

    pub(super) fn is_plain(&self) -> bool {
        self.offset == 0 && !self.is_negated && self.codes.is_empty()
    }

    /// The operator that compares with each code, and the one between these comparisons.
    pub(super) fn operators(is_negated: bool) -> (&'static str, &'static str) {
        if is_negated { ("!=", "&&") } else { ("==", "||") }
    }
}

/// Writes the expression in the syntax of the mapping file.
impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (_side, name) = self.path.split_once('.').unwrap_or_default();
        if !self.codes.is_empty() {
            let (operator, connective) = Self::operators(self.is_negated);
            let comparisons =
                self.codes.iter().map(|code| format!("{name} {operator} {}", code.name));
            return f.write_str(&Vec::from_iter(comparisons).join(&format!(" {connective} ")));
        }
        match self.offset {
            _ if self.is_negated => write!(f, "!{name}"),
            0 => write!(f, "{name}"),
            offset => write!(f, "{name}{offset:+}"),
        }
    }
}

impl MethodMapping {
    fn missing(&self) -> Vec<Role> {
        let is_missing = |role: &&Role| !role.is_optional() && !self.fields.contains_key(role);
        let roles = if self.rpc == Rpc::Other { &[] } else { self.rpc.roles() };
        roles.iter().filter(is_missing).copied().collect()
    }

    fn describe_missing(&self) -> String {
        let describe = |role| match self.candidates.get(&role) {
            Some(names) => format!("{role} (perhaps {})", names.join(" or ")),
            None => format!("{role}"),
        };
        self.missing().into_iter().map(describe).collect::<Vec<_>>().join(", ")
    }

    fn is_readable(&self) -> bool {
        self.rpc != Rpc::Mixed && self.missing().is_empty()
    }
}

impl Mapping {
    /// The role of the field at a path such as `Raft.RequestVote.args.Term`.
    pub(crate) fn at(&self, full_path: &str) -> Option<(Role, &Source)> {
        let (service, rest) = full_path.split_once('.')?;
        let (method, path) = rest.split_once('.')?;
        let method = self.0.get(method).filter(|it| it.service == service)?;
        method
            .fields
            .iter()
            .find(|(_, field)| field.path == path)
            .map(|(role, field)| (*role, field))
    }

    /// Whether the battery can read and write this kind of message.
    fn has(&self, rpc: Rpc) -> bool {
        self.0.values().any(|it| it.rpc == rpc && it.is_readable())
    }

    /// The capabilities for the kinds of messages that the battery cannot read and write.
    pub(crate) fn lacks(&self) -> Vec<Capability> {
        let all = [
            (Rpc::Vote, Capability::VoteFields),
            (Rpc::Append, Capability::AppendFields),
            (Rpc::Snapshot, Capability::SnapshotFields),
        ];
        all.into_iter().filter(|(rpc, _)| !self.has(*rpc)).map(|(_, lacking)| lacking).collect()
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.has(Rpc::Vote)
            && self.has(Rpc::Append)
            && self.0.values().all(MethodMapping::is_readable)
    }

    pub(crate) fn has_status_codes(&self) -> bool {
        self.0.values().flat_map(|it| it.fields.values()).any(|source| !source.codes.is_empty())
    }

    /// The assignments that `corrected` replaces, each in the syntax of the mapping file.
    pub(crate) fn replaced_in(&self, corrected: &Self) -> Vec<String> {
        let mut replaced = Vec::new();
        for (name, method) in &self.0 {
            for (role, source) in &method.fields {
                let other = corrected.0.get(name).and_then(|it| it.fields.get(role));
                if other.is_some_and(|other| other != source) {
                    replaced.push(format!(
                        "[{name}] {role} = {}",
                        toml::Value::from(source.to_string())
                    ));
                }
            }
        }
        replaced
    }

    /// Whether the mapping file could make one more message readable.
    pub(crate) fn can_be_corrected(&self) -> bool {
        self.0
            .values()
            .filter(|it| it.rpc != Rpc::Mixed && !it.is_readable())
            .any(|method| method.missing().iter().all(|role| method.candidates.contains_key(role)))
    }

    /// The Go expression for a field of the paper, if it is the same in all messages that have the
    /// field.
    pub(crate) fn go_name(&self, wire_name: &str) -> Option<String> {
        let all = self.0.values().flat_map(|it| &it.fields);
        let mut names = all.filter(|(role, _)| role.wire_name() == wire_name).map(|(_, source)| {
            let name = source.path.rsplit('.').next().unwrap_or_default();
            Source { path: format!(".{name}"), ..source.clone() }.to_string()
        });
        let first = names.next()?;
        names.all(|name| name == first).then_some(first)
    }

    /// A line for each method, with its differences from the paper.
    pub(crate) fn in_lines(&self) -> Vec<String> {
        let line = |(name, method): (&String, &MethodMapping)| {
            let differing = method.fields.iter().filter(|(role, it)| {
                !it.is_plain() || role.spelling_of(&it.path) != Spelling::Exact
            });
            let mut facts: Vec<_> = differing
                .map(|(role, it)| format!("{role} = {}", toml::Value::from(it.to_string())))
                .collect();
            match method.rpc {
                Rpc::Mixed => facts.push("it carries several kinds of messages".to_owned()),
                Rpc::Other => facts.push("it has no entries, vote or snapshot".to_owned()),
                _ if !method.is_readable() => {
                    facts.push(format!("not found: {}", method.describe_missing()))
                }
                _ if facts.is_empty() => facts.push("the paper's names".to_owned()),
                _ => {}
            }
            format!("[{name}] {}", facts.join(", "))
        };
        self.0.iter().map(line).collect()
    }
}
