//! Finds the paths by which other crates can name an item, and chooses one name for each item.

use std::collections::{HashMap, HashSet};

use anyhow::{Context, Result};
use rustdoc_types::{Crate, Id, Item, ItemEnum, Type};

use super::rustdoc::{self, Crates, Definition, is_hidden, items, kind_name};
use super::{Api, HOST_CRATES, STUDENT_CRATES, TEST_CRATES, UNNAMEABLE};

/// A public path. It ends in `*` if it stands for all items of an outside module.
pub(super) struct Export<'a> {
    pub(super) path: String,
    pub(super) definition: Definition<'a>,
    /// Whether the item, or a module or a re-export on the way to it, is `#[doc(hidden)]`.
    pub(super) is_hidden: bool,
}

pub(super) struct Exports<'a> {
    pub(super) crates: &'a Crates,
    /// All exports of the students' crates, and the documented exports of `TEST_CRATES`.
    pub(super) stable: Vec<Export<'a>>,
    /// The documented paths of each item, with the preferred one first.
    paths: HashMap<Definition<'a>, Vec<String>>,
    /// The types that a program can name through a public type alias.
    aliased: HashSet<Definition<'a>>,
    released: &'a Api,
}

impl<'a> Exports<'a> {
    pub(super) fn find(crates: &'a Crates, released: &'a Api) -> Result<Self> {
        let mut exports = Exports {
            crates,
            stable: Vec::new(),
            paths: HashMap::new(),
            aliased: HashSet::new(),
            released,
        };
        for name in STUDENT_CRATES.into_iter().chain(TEST_CRATES).chain(HOST_CRATES) {
            // Skip a crate that no longer exists. The comparison then reports its items as lost.
            let Some(docs) = crates.get(name) else { continue };
            let mut walk = Walk { crates, found: Vec::new(), ancestors: Vec::new() };
            walk.add_glob(name, docs, docs.root, false)?;
            walk.found.sort_by(|a, b| a.path.cmp(&b.path));
            for export in walk.found {
                exports.add(name, export)?;
            }
        }
        Ok(exports)
    }

    fn add(&mut self, crate_name: &str, export: Export<'a>) -> Result<()> {
        if !export.is_hidden && self.crates.is_own(export.definition) {
            self.paths.entry(export.definition).or_default().push(export.path.clone());
            let (docs, item) = self.crates.find(export.definition)?;
            if let ItemEnum::TypeAlias(alias) = &item.inner
                && let Type::ResolvedPath(target) = &alias.type_
            {
                self.aliased.extend(Definition::of(docs, target.id));
            }
        }
        let is_for_tests = TEST_CRATES.contains(&crate_name) && !export.is_hidden;
        if STUDENT_CRATES.contains(&crate_name) || is_for_tests {
            self.stable.push(export);
        }
        Ok(())
    }

    /// Whether a program can write the name of this type, which a literal or a pattern requires.
    pub(super) fn is_nameable(&self, definition: Definition<'_>) -> bool {
        !self.crates.is_own(definition)
            || self.paths.contains_key(&definition)
            || self.aliased.contains(&definition)
    }

    /// The name that all signatures use for this item. A released path is preferred, so that moving
    /// or re-exporting the item changes no signature.
    pub(super) fn name(&self, definition: Definition<'_>) -> String {
        if !self.crates.is_own(definition) {
            return outside_name(definition);
        }
        let mut names = self.paths.get(&definition).cloned().unwrap_or_default();
        names.push(format!("{UNNAMEABLE}{}::{}", definition.crate_name(), definition.name()));
        let kind = kind_name(definition.kind);
        let is_released = |name: &String| self.released.contains_key(&format!("{name} {kind}"));
        names.swap_remove(names.iter().position(is_released).unwrap_or(0))
    }
}

/// The name of an item from an outside crate. It omits the modules, because libraries move items
/// between private ones. For std it keeps the first module, to tell `io::Error` from `fmt::Error`.
fn outside_name(definition: Definition<'_>) -> String {
    let name = definition.name();
    match definition.path {
        [krate, module, _, ..] if is_std(krate) => format!("std::{module}::{name}"),
        [krate, ..] if is_std(krate) => format!("std::{name}"),
        _ => format!("{}::{name}", definition.crate_name()),
    }
}

fn is_std(crate_name: &str) -> bool {
    ["alloc", "core", "std"].contains(&crate_name)
}

fn definition(docs: &Crate, id: Id) -> Result<Definition<'_>> {
    Definition::of(docs, id).with_context(|| format!("rustdoc has no path for the item {}", id.0))
}

/// Follows the modules and the re-exports of one crate.
struct Walk<'a> {
    crates: &'a Crates,
    found: Vec<Export<'a>>,
    /// The modules on the current path. Re-exports can form a cycle.
    ancestors: Vec<&'a Item>,
}

impl<'a> Walk<'a> {
    fn add(&mut self, path: String, definition: Definition<'a>, mut hidden: bool) -> Result<()> {
        if self.crates.is_own(definition) {
            let (docs, item) = self.crates.find(definition)?;
            hidden |= is_hidden(item);
            if let ItemEnum::Module(_) = item.inner {
                self.add_members(&path, docs, item, hidden)?;
            }
        }
        self.found.push(Export { path, definition, is_hidden: hidden });
        Ok(())
    }

    fn add_glob(&mut self, path: &str, docs: &'a Crate, parent: Id, hidden: bool) -> Result<()> {
        // Rustdoc records no path for a private module, so look in the crate's own index first.
        if let Some(item) = docs.index.get(&parent).filter(|item| item.crate_id == 0) {
            return self.add_members(path, docs, item, hidden);
        }
        let parent = definition(docs, parent)?;
        if self.crates.is_own(parent) {
            let (docs, item) = self.crates.find(parent)?;
            return self.add_members(path, docs, item, hidden);
        }
        self.add(format!("{path}::*"), parent, hidden)
    }

    /// Adds the items of a module, or the variants of an enum, below `path`.
    fn add_members(
        &mut self,
        path: &str,
        docs: &'a Crate,
        parent: &'a Item,
        hidden: bool,
    ) -> Result<()> {
        let members = match &parent.inner {
            _ if self.ancestors.iter().any(|it| std::ptr::eq(*it, parent)) => return Ok(()),
            ItemEnum::Module(module) => &module.items,
            ItemEnum::Enum(details) => &details.variants,
            _ => return Ok(()),
        };
        self.ancestors.push(parent);
        for member in items(docs, members) {
            let hidden = hidden || is_hidden(member);
            let ItemEnum::Use(import) = &member.inner else {
                let path = format!("{path}::{}", rustdoc::name(member));
                self.add(path, definition(docs, member.id)?, hidden)?;
                continue;
            };
            let id = import.id.with_context(|| format!("{path} re-exports a primitive type"))?;
            if import.is_glob {
                self.add_glob(path, docs, id, hidden)?;
            } else {
                self.add(format!("{path}::{}", import.name), definition(docs, id)?, hidden)?;
            }
        }
        self.ancestors.pop();
        Ok(())
    }
}
