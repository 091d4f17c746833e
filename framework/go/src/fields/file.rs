//! The file in which a user corrects the mapping. `docs/go.md` has its format.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::mapping::{Mapping, MethodMapping, Source};
use super::role::{Role, Rpc};
use super::status;
use crate::build::{FieldKind, Method};

/// Without `--fields`, this file next to the folder of Raft is used, if it exists.
pub(crate) const FILE_NAME: &str = "raftlab-fields.toml";
const FORMAT: u32 = 1;
/// An error quotes the file, whose lines can have any length.
const SHOWN_CHARS_MAX: usize = 400;

#[derive(Deserialize)]
struct File {
    format: Option<u32>,
    #[serde(flatten)]
    methods: toml::Table,
}

impl Mapping {
    /// Applies a mapping file with this `text`. Each role that the file names is replaced.
    pub(crate) fn correct(&mut self, text: &str, methods: &[Method]) -> Result<(), String> {
        self.apply(text, methods)
            .map_err(|why| why.lines().map(shortened).collect::<Vec<_>>().join("\n"))
    }

    fn apply(&mut self, text: &str, methods: &[Method]) -> Result<(), String> {
        let file: File = toml::from_str(text).map_err(|error| error.to_string())?;
        if let Some(format) = file.format.filter(|it| *it != FORMAT) {
            return Err(format!("it has format {format}, and this release reads format {FORMAT}"));
        }
        for (name, section) in file.methods {
            let Some(method) = methods.iter().find(|it| it.name == name) else {
                let known: Vec<_> = methods.iter().map(|it| format!("[{}]", it.name)).collect();
                return Err(format!(
                    "`{name}` is no RPC handler; the sections can be {}",
                    known.join(", ")
                ));
            };
            let roles = section.try_into().map_err(|error| format!("[{name}]: {error}"))?;
            let unused = MethodMapping {
                service: method.service.clone(),
                rpc: Rpc::Other,
                fields: BTreeMap::new(),
                candidates: BTreeMap::new(),
            };
            let mapping = self.0.entry(name.clone()).or_insert(unused);
            mapping.correct(roles, method).map_err(|why| format!("[{name}]: {why}"))?;
        }
        Ok(())
    }
}

/// Leaves out the middle of a long line. The cause is often at its end.
fn shortened(line: &str) -> String {
    let chars: Vec<_> = line.chars().collect();
    if chars.len() <= SHOWN_CHARS_MAX {
        return line.to_owned();
    }
    let front = String::from_iter(&chars[..SHOWN_CHARS_MAX / 2]);
    let back = String::from_iter(&chars[chars.len() - SHOWN_CHARS_MAX / 2..]);
    format!("{front}...{back}")
}

impl MethodMapping {
    fn correct(&mut self, roles: BTreeMap<Role, String>, method: &Method) -> Result<(), String> {
        let has_all = |rpc: &Rpc| roles.keys().all(|role| rpc.roles().contains(role));
        let kinds = [self.rpc, Rpc::Append, Rpc::Vote, Rpc::Snapshot];
        let possible =
            if matches!(self.rpc, Rpc::Other | Rpc::Mixed) { &kinds[..] } else { &kinds[..1] };
        self.rpc = possible
            .iter()
            .copied()
            .find(has_all)
            .ok_or("a key belongs to another kind of message")?;
        self.fields.retain(|role, _| self.rpc.roles().contains(role) && !roles.contains_key(role));
        self.candidates.retain(|role, _| !roles.contains_key(role));
        for (&role, expression) in roles.iter().filter(|(_, it)| !it.is_empty()) {
            let source = parse(role, expression, method)
                .map_err(|why| format!("{role} = {expression:?}: {why}"))?;
            self.fields.retain(|other, it| it.path != source.path || roles.contains_key(other));
            if let Some((other, _)) = self.fields.iter().find(|(_, it)| it.path == source.path) {
                return Err(format!("{other} and {role} name the same field"));
            }
            self.fields.insert(role, source);
        }
        Ok(())
    }
}

fn parse(role: Role, expression: &str, method: &Method) -> Result<Source, String> {
    if expression.contains('=') {
        return status::parse(role, expression, method);
    }
    let expression = expression.replace(' ', "");
    let rest = expression.strip_prefix('!').unwrap_or(&expression);
    let is_negated = rest != expression;
    let (name, offset) = rest.split_at(rest.find(['+', '-']).unwrap_or(rest.len()));
    let offset = match offset {
        "" => 0,
        "+1" if role.is_index() => 1,
        "-1" if role.is_index() => -1,
        _ => return Err("only an index can have an offset, which is +1 or -1".to_owned()),
    };
    if is_negated && role.kind() != FieldKind::Boolean {
        return Err("only a boolean can be negated".to_owned());
    }
    let path = format!("{}.{name}", role.side());
    if role.candidates(method).all(|it| it.path != path) {
        if status::candidates(role, method).any(|it| it.path == path && !it.codes.is_empty()) {
            return Err(format!("compare a status code with a constant, as in `{name} == OK`"));
        }
        let names = role.candidates(method).map(|it| Source::plain(&it.path).to_string());
        return Err(format!("the fields of the right type are: {}", status::listed(names)));
    }
    Ok(Source { path, offset, is_negated, codes: Vec::new() })
}
