//! Lists the stable items: the exports, their members, and each type of the lab that their signatures
//! mention.

use std::cell::RefCell;
use std::collections::HashSet;

use anyhow::{Result, bail};
use rustdoc_types::{
    Attribute, Enum, Id, Impl, Item, ItemEnum, Struct, StructKind, Trait, Type, VariantKind,
};

use super::exports::Exports;
use super::printer::{Printer, keyword, spaced};
use super::rustdoc::{self, Crates, Definition, is_hidden, items, kind_name};
use super::{Api, OPEN, STUDENT_CRATES, renames};

/// These structs may gain fields, because `docs/stability.md` tells programs not to list all their
/// fields.
const MAY_GAIN_FIELDS: [&str; 4] = [
    "lab_harness::Test",
    "lab_harness::cluster::KvSetup",
    "lab_harness::cluster::ShardedSetup",
    "lab_harness::rules::Violation",
];
/// The auto traits to compare. The compiler has others, but they differ between its versions.
const AUTO_TRAITS: [&str; 2] = ["Send", "Sync"];
const UNSTABLE_TRAITS: [&str; 2] = ["StructuralPartialEq", "TrivialClone"];

/// The API of `crates`. Each type keeps the name that it has in `released`.
pub(super) fn list(crates: &Crates, released: &Api) -> Result<Api> {
    let exports = &Exports::find(crates, released)?;
    let mut api = Api::new();
    let pending = &RefCell::new(Vec::new());
    for export in &exports.stable {
        let key = format!("{} {}", export.path, kind_name(export.definition.kind));
        if export.is_hidden {
            api.insert(key, String::new());
        } else {
            // The item's real signature overwrites this entry below, unless the path is only an
            // additional name for the item.
            api.insert(key, format!("= {}", exports.name(export.definition)));
            pending.borrow_mut().push(export.definition);
        }
    }

    let mut listed = HashSet::new();
    let next = || pending.borrow_mut().pop();
    while let Some(definition) = next() {
        if !listed.insert(definition) {
            continue;
        }
        if crates.is_own(definition) {
            let (docs, item) = crates.find(definition)?;
            let printer = Printer { docs, exports, mentioned: pending, self_type: None };
            let is_nameable = exports.is_nameable(definition);
            Lister { api: &mut api, printer, is_nameable }.add(&exports.name(definition), item)?;
        } else if let Some(version) = crates.versions.get(definition.crate_name()) {
            api.insert(format!("{} dependency", definition.crate_name()), version.clone());
        }
    }
    renames::undo(released, api)
}

/// Adds the lines of one item and its members.
struct Lister<'a, 'b> {
    api: &'b mut Api,
    printer: Printer<'a, 'b>,
    /// Whether a program can name the item. If not, the program can only read the fields of a value
    /// and call its methods.
    is_nameable: bool,
}

impl<'a> Lister<'a, '_> {
    fn add(&mut self, path: &str, item: &'a Item) -> Result<()> {
        let signature = match &item.inner {
            _ if is_hidden(item) && is_for_students(path) => String::new(),
            ItemEnum::Struct(details) => self.add_struct(path, item, details)?,
            ItemEnum::Enum(details) => self.add_enum(path, item, details)?,
            ItemEnum::Trait(details) => self.add_trait(path, details)?,
            ItemEnum::Variant(variant) => match &variant.kind {
                VariantKind::Plain => self.members(item, false, ["unit"]),
                VariantKind::Tuple(fields) => self.add_tuple_fields(path, item, fields)?,
                VariantKind::Struct { fields, has_stripped_fields } => {
                    self.add_fields(path, item, fields.clone(), *has_stripped_fields)?
                }
            },
            ItemEnum::Union(_) => bail!("{path} is a union, which this check cannot compare"),
            other => self.printer.item(other),
        };
        self.api.insert(format!("{path} {}", kind_name(item.inner.item_kind())), signature);
        Ok(())
    }

    fn add_member(&mut self, path: &str, member: &'a Item) -> Result<()> {
        if is_listed(path, member) {
            self.add(&format!("{path}::{}", rustdoc::name(member)), member)?;
        }
        Ok(())
    }

    fn add_struct(&mut self, path: &str, item: &Item, details: &'a Struct) -> Result<String> {
        self.add_impls(path, &details.impls);
        let fields = match &details.kind {
            StructKind::Unit => self.members(item, false, ["unit"]),
            StructKind::Tuple(fields) => self.add_tuple_fields(path, item, fields)?,
            StructKind::Plain { fields, has_stripped_fields } => {
                let is_open = *has_stripped_fields || MAY_GAIN_FIELDS.contains(&path);
                self.add_fields(path, item, fields.clone(), is_open)?
            }
        };
        Ok(spaced([self.printer.generics(&details.generics), fields]))
    }

    fn add_tuple_fields(&mut self, path: &str, item: &Item, ids: &[Option<Id>]) -> Result<String> {
        self.add_fields(path, item, ids.iter().flatten().copied().collect(), ids.contains(&None))
    }

    fn add_fields(
        &mut self,
        path: &str,
        item: &Item,
        ids: Vec<Id>,
        is_open: bool,
    ) -> Result<String> {
        let docs = self.printer.docs;
        let fields: Vec<&Item> = ids.iter().filter_map(|id| docs.index.get(id)).collect();
        fields.iter().try_for_each(|field| self.add_member(path, field))?;
        let is_open = is_open || fields.iter().any(|field| is_hidden(field));
        Ok(self.members(item, is_open, fields.into_iter().map(rustdoc::name)))
    }

    fn add_enum(&mut self, path: &str, item: &Item, details: &'a Enum) -> Result<String> {
        self.add_impls(path, &details.impls);
        let variants: Vec<&Item> = items(self.printer.docs, &details.variants).collect();
        if self.is_nameable {
            variants.iter().try_for_each(|variant| self.add_member(path, variant))?;
        }
        let names = self.members(item, false, variants.into_iter().map(rustdoc::name));
        Ok(spaced([self.printer.generics(&details.generics), names]))
    }

    /// Lists the fields or variants that a literal or an exhaustive pattern must name, because
    /// adding one would break such code. Returns `OPEN` if the type may gain members.
    fn members<'n>(
        &self,
        item: &Item,
        is_open: bool,
        names: impl IntoIterator<Item = &'n str>,
    ) -> String {
        if is_open || !self.is_nameable || item.attrs.contains(&Attribute::NonExhaustive) {
            return OPEN.to_owned();
        }
        let mut names: Vec<&str> = names.into_iter().collect();
        names.sort_unstable();
        format!("{{ {} }}", names.join(", "))
    }

    fn add_trait(&mut self, path: &str, details: &'a Trait) -> Result<String> {
        let docs = self.printer.docs;
        let mut required = Vec::new();
        for member in items(docs, &details.items) {
            self.add_member(path, member)?;
            if is_required(member) && self.is_nameable {
                required.push(rustdoc::name(member));
            }
        }
        required.sort_unstable();
        if details.is_dyn_compatible {
            self.api.insert(format!("{path} dyn"), String::new());
        }
        // List only the implementations for outside types. The others are listed with their type.
        for block in self.impls(&details.implementations) {
            if !matches!(&block.for_, Type::ResolvedPath(type_) if self.is_own(type_.id)) {
                self.add_trait_impl(path, block);
            }
        }
        Ok(spaced([
            keyword(details.is_unsafe, "unsafe") + "trait",
            self.printer.generics(&details.generics),
            self.printer.bounds(&details.bounds),
            format!("{{ {} }}", required.join(", ")),
        ]))
    }

    fn is_own(&self, id: Id) -> bool {
        let definition = Definition::of(self.printer.docs, id);
        definition.is_some_and(|it| self.printer.exports.crates.is_own(it))
    }

    /// The documented `impl` blocks among `ids`, without negative ones, and without the copies of
    /// blanket implementations that rustdoc adds to each type.
    fn impls(&self, ids: &'a [Id]) -> Vec<&'a Impl> {
        let documented = items(self.printer.docs, ids).filter(|item| !is_hidden(item));
        let blocks = documented.filter_map(|item| match &item.inner {
            ItemEnum::Impl(block) => Some(block),
            _ => None,
        });
        blocks.filter(|block| block.blanket_impl.is_none() && !block.is_negative).collect()
    }

    fn add_impls(&mut self, path: &str, ids: &'a [Id]) {
        for block in self.impls(ids) {
            if block.trait_.is_some() {
                self.add_trait_impl(path, block);
            } else {
                self.add_inherent_impl(path, block);
            }
        }
    }

    fn add_inherent_impl(&mut self, path: &str, block: &'a Impl) {
        let printer = Printer { self_type: Some(&block.for_), ..self.printer };
        for member in items(printer.docs, &block.items) {
            if !is_listed(path, member) || !(self.is_nameable || is_method(member)) {
                continue;
            }
            let kind = kind_name(member.inner.item_kind());
            let mut key = format!("{path}::{} {kind}", rustdoc::name(member));
            // Two blocks of a generic type can have a method of the same name.
            let self_type = printer.type_(&block.for_);
            if self_type != path {
                key += &format!(" of {self_type}");
            }
            let mut signature = String::new();
            if !is_hidden(member) {
                signature = spaced([printer.item(&member.inner), impl_generics(printer, block)]);
            }
            self.api.insert(key, signature);
        }
    }

    fn add_trait_impl(&mut self, path: &str, block: &'a Impl) {
        let printer = Printer { self_type: Some(&block.for_), ..self.printer };
        let Some(trait_) = &block.trait_ else { return };
        let Some(definition) = Definition::of(printer.docs, trait_.id) else { return };
        if (block.is_synthetic && !AUTO_TRAITS.contains(&definition.name()))
            || UNSTABLE_TRAITS.contains(&definition.name())
            || !printer.exports.is_nameable(definition)
        {
            return;
        }
        // Associated types become part of the API, because a program gets values of them. A type
        // argument, as in `From<Type>`, does not, so its mention is discarded.
        let unfollowed = &RefCell::default();
        let head = Printer { mentioned: unfollowed, ..printer };
        let mut key = format!("{path} impl {}", head.path(trait_));
        let self_type = head.type_(&block.for_);
        if self_type != path {
            key += &format!(" for {self_type}");
        }
        let mut parts = vec![impl_generics(head, block)];
        for member in items(printer.docs, &block.items) {
            if let ItemEnum::AssocType { .. } = member.inner {
                parts.push(format!(
                    "type {} {}",
                    rustdoc::name(member),
                    printer.item(&member.inner)
                ));
            }
        }
        self.api.insert(key, spaced(parts));
    }
}

fn impl_generics(printer: Printer<'_, '_>, block: &Impl) -> String {
    let generics = printer.generics(&block.generics);
    if generics.is_empty() { generics } else { format!("in impl{generics}") }
}

pub(super) fn is_for_students(path: &str) -> bool {
    path.split_once("::").is_some_and(|(name, _)| STUDENT_CRATES.contains(&name))
}

/// Whether the listing includes this member. In the students' crates it includes hidden members
/// too, because their names can clash with names in a submission.
fn is_listed(path: &str, member: &Item) -> bool {
    !is_hidden(member) || is_for_students(path)
}

fn is_method(member: &Item) -> bool {
    let ItemEnum::Function(function) = &member.inner else { return false };
    function.sig.inputs.first().is_some_and(|(name, _)| name == "self")
}

/// Whether each implementation of a trait must have this member.
fn is_required(member: &Item) -> bool {
    match &member.inner {
        ItemEnum::Function(function) => !function.has_body,
        ItemEnum::AssocConst { value, .. } => value.is_none(),
        _ => true,
    }
}
