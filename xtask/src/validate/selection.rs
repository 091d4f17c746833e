//! Turns the names on the command line into the code and the tests to run.

use std::collections::BTreeSet;

use anyhow::{Result, bail, ensure};
use lab_mutants::{BaseSolution, Catalogue, Mutant, Variant, Witness, rule_of};
use lab_report::Letter;
use xshell::Shell;

use crate::implementations::{self, Configuration};
use crate::shell::root;

/// The kinds of things to validate, in the order in which they run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    Mutant,
    /// A mutant with recorded runs that show that a latent violation can lead to harm.
    Witness,
    Variant,
    Reports,
    OtherRaft,
}

#[derive(Default)]
pub(super) struct Selection {
    pub(super) items: BTreeSet<(Kind, String)>,
    /// The parts and tests to run on correct code. `None` means all that apply.
    pub(super) tests: Option<BTreeSet<String>>,
}

/// Everything that can be selected.
pub(super) struct Inventory {
    catalogue: Catalogue,
    witnesses: Vec<Witness>,
    configurations: Vec<Configuration>,
    parts: Vec<String>,
}

impl Selection {
    pub(super) fn names(&self, kind: Kind) -> Vec<&str> {
        self.items.iter().filter(|it| it.0 == kind).map(|(_, name)| name.as_str()).collect()
    }

    fn add(&mut self, kind: Kind, names: impl IntoIterator<Item = impl Into<String>>) {
        self.items.extend(names.into_iter().map(|name| (kind, name.into())));
    }

    fn union(mut self, other: Self) -> Self {
        self.items.extend(other.items);
        self.tests = self.tests.zip(other.tests).map(|(own, other)| &own | &other);
        self
    }
}

impl Inventory {
    pub(super) fn read(sh: &Shell) -> Result<Self> {
        let mut parts = Vec::new();
        for file in
            [vec!["tests/grading.toml".into()], sh.read_dir("tests/extensions/points")?].concat()
        {
            let points: toml::Table = sh.read_file(file)?.parse()?;
            let table = points.get("part").and_then(toml::Value::as_table);
            parts.extend(table.into_iter().flat_map(toml::Table::keys).cloned());
        }
        Ok(Inventory {
            catalogue: Catalogue::read(&root())?,
            witnesses: Witness::read_all(&root())?,
            configurations: implementations::configurations(sh)?,
            parts,
        })
    }

    /// The union of `names`, or everything. A name like `2/4` then keeps one shard of it.
    pub(super) fn select(&self, names: &[String]) -> Result<Selection> {
        let (shards, names): (Vec<_>, Vec<_>) = names.iter().partition(|it| it.contains('/'));
        let named = names.iter().map(|name| self.named(name)).collect::<Result<Vec<_>>>()?;
        let mut selection =
            named.into_iter().reduce(Selection::union).unwrap_or_else(|| self.all());
        ensure!(shards.len() <= 1, "name only one shard");
        if let Some(shard) = shards.first() {
            let (index, count) = parse_shard(shard)?;
            // Neighbouring items cost about the same, so deal them out to the shards in turn.
            let items = Vec::from_iter(selection.items);
            let families = items.chunk_by(|a, b| a.0 == b.0 && family(&a.1) == family(&b.1));
            selection.items = families.skip(index - 1).step_by(count).flatten().cloned().collect();
            ensure!(!selection.items.is_empty(), "shard {shard} is empty");
        }
        Ok(selection)
    }

    /// The selected configurations, with only the selected tests.
    pub(super) fn configurations(&self, selection: &Selection) -> Vec<Configuration> {
        let mut selected = self.restricted(selection);
        selected.retain(|it| selection.items.contains(&(Kind::OtherRaft, it.name())));
        selected
    }

    /// The configurations that have some of the selected tests.
    fn restricted(&self, selection: &Selection) -> Vec<Configuration> {
        let mut all = self.configurations.clone();
        if let Some(tests) = &selection.tests {
            all.iter_mut().for_each(|it| it.restrict(&Vec::from_iter(tests)));
        }
        all.retain(|it| !it.tests.is_empty());
        all
    }

    fn all(&self) -> Selection {
        let mut all = self.buggy(|_| true);
        all.add(Kind::Variant, self.catalogue.variants.iter().map(|it| &it.name));
        all.add(Kind::Reports, ["cases"]);
        all.add(Kind::OtherRaft, self.configurations.iter().map(Configuration::name));
        all
    }

    fn named(&self, name: &str) -> Result<Selection> {
        let lab = name.strip_prefix("lab").and_then(|it| it.parse().ok());
        let selection = match lab {
            Some(lab) => self.by_lab(lab),
            None if self.catalogue.breaks.iter().any(|it| it.rule() == name) => self.by_rule(name),
            None => self.by_group_or_item(name),
        };
        ensure!(
            !selection.items.is_empty(),
            "`{name}` selects no mutant, variant or Raft; see `cargo xtask validate --help`"
        );
        Ok(selection)
    }

    /// The mutants and witnesses with matching names.
    fn buggy(&self, matches: impl Fn(&&String) -> bool) -> Selection {
        let mut selection = Selection::default();
        let mutants = self.catalogue.mutants().map(|(_, mutant)| &mutant.name);
        selection.add(Kind::Mutant, mutants.filter(&matches));
        selection.add(Kind::Witness, self.witnesses.iter().map(|it| &it.mutant).filter(&matches));
        selection
    }

    fn by_group_or_item(&self, name: &str) -> Selection {
        let mut selection = self.all();
        selection.items.retain(|(kind, item)| {
            [kind.group(), item, family(item)].contains(&name)
                || item.starts_with(&format!("{name},"))
        });
        if !selection.items.iter().any(|it| matches!(it.0, Kind::Variant | Kind::OtherRaft)) {
            selection.tests = Some(BTreeSet::new());
        }
        selection
    }

    fn by_lab(&self, lab: u32) -> Selection {
        let is_in_lab = |part_or_test: &str| part_or_test.starts_with(&lab.to_string());
        let mut selection = self.buggy(|name| Letter::of(name).is_some_and(|it| it.lab == lab));
        // The mutants of some witnesses are not in the catalogue, and their names contain no rule.
        // Select those by their test.
        let witnesses = self.witnesses.iter().filter(|it| is_in_lab(&it.harm.test));
        selection.add(Kind::Witness, witnesses.map(|it| &it.mutant));
        selection.tests = Some(self.parts.iter().filter(|it| is_in_lab(it)).cloned().collect());
        let variants = self.catalogue.variants.iter().filter(|it| runs_in_lab(it, lab));
        selection.add(Kind::Variant, variants.map(|it| &it.name));
        selection.add(Kind::OtherRaft, self.restricted(&selection).iter().map(Configuration::name));
        selection
    }

    /// Selects a rule's mutants and witnesses, and the correct code to compare them with. The
    /// mutants determine which tests and which variants run. Libraries are left out, because their
    /// builds take minutes.
    fn by_rule(&self, rule: &str) -> Selection {
        let mut selection = self.buggy(|name| rule_of(name) == rule);
        let mutants = self.catalogue.mutants().filter(|(of, _)| of.rule() == rule);
        let mutants: Vec<_> = mutants.map(|(_, mutant)| mutant).collect();
        selection.tests = Some(mutants.iter().flat_map(|it| it.tests.clone()).collect());
        let is_near = |variant: &&Variant| mutants.iter().any(|it| shares_code(variant, it));
        let mut variants: Vec<_> = self.catalogue.variants.iter().filter(is_near).collect();
        // Lab 1 has no other solutions and few variants, so run all of its variants.
        if Letter::of(rule).is_some_and(|it| it.lab == 1) {
            variants = self.catalogue.variants.iter().filter(|it| runs_in_lab(it, 1)).collect();
        }
        selection.add(Kind::Variant, variants.iter().map(|it| &it.name));
        let solutions = self.restricted(&selection).into_iter().filter(|it| !it.of.library);
        selection.add(Kind::OtherRaft, solutions.map(|it| it.name()));
        selection
    }
}

impl Kind {
    /// The name that selects all items of this kind.
    pub(super) fn group(&self) -> &'static str {
        match self {
            Kind::Mutant => "mutants",
            Kind::Witness => "witnesses",
            Kind::Variant => "variants",
            Kind::Reports => "reports",
            Kind::OtherRaft => "other-rafts",
        }
    }
}

/// A mutant's name without its final number. The grader's filter `E5b` also selects `E5b2`, so such
/// mutants must be selected together.
fn family(name: &str) -> &str {
    if Letter::of(name).is_some() {
        name.trim_end_matches(|it: char| it.is_ascii_digit())
    } else {
        name
    }
}

/// Whether both change the same file of the reference, or both build on the reference of lab 5.
fn shares_code(variant: &Variant, mutant: &Mutant) -> bool {
    match (variant.base, mutant.base) {
        (BaseSolution::Plain, BaseSolution::Plain) => {
            variant.changes.iter().any(|own| mutant.changes.iter().any(|it| it.file == own.file))
        }
        (BaseSolution::Plain, _) | (_, BaseSolution::Plain) => false,
        _ => true,
    }
}

/// Whether the tests of `lab` run code in which the variant differs from the reference.
fn runs_in_lab(variant: &Variant, lab: u32) -> bool {
    let changes = |folder: &str| variant.changes.iter().any(|it| it.file.starts_with(folder));
    let is_extended = variant.base != BaseSolution::Plain;
    let has_own_raft = is_extended || changes("raft/");
    match lab {
        1 => changes("kvsrv/"),
        2 => has_own_raft,
        3 => has_own_raft || changes("kvraft/"),
        4 => has_own_raft || changes("shardctrler/") || changes("shardkv/"),
        5 => is_extended,
        _ => false,
    }
}

fn parse_shard(shard: &str) -> Result<(usize, usize)> {
    match shard.split_once('/').map(|(index, count)| (index.parse(), count.parse())) {
        Some((Ok(index), Ok(count))) if (1..=count).contains(&index) => Ok((index, count)),
        _ => bail!("`{shard}` is no shard; the first of four is `1/4`, and the last `4/4`"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn select(names: &str) -> Result<Selection> {
        let names: Vec<_> = names.split_whitespace().map(str::to_owned).collect();
        Inventory::read(&crate::shell::new()?)?.select(&names)
    }

    #[test]
    fn each_item_is_in_exactly_one_shard() -> Result<()> {
        let mut items = Vec::new();
        for shard in ["1/3", "2/3", "3/3"] {
            let selection = select(shard)?;
            let mutants = selection.names(Kind::Mutant);
            assert_eq!(mutants.contains(&"N1d"), mutants.contains(&"N1d2"), "they run together");
            items.extend(selection.items);
        }
        items.sort();
        assert_eq!(items, Vec::from_iter(select("")?.items));
        Ok(())
    }

    #[test]
    fn each_item_is_in_some_lab() -> Result<()> {
        assert_eq!(select("lab1 lab2 lab3 lab4 lab5 reports")?.items, select("")?.items);
        let lab1 = select("lab1")?;
        assert!(lab1.names(Kind::Mutant).iter().all(|it| it.starts_with(['V', 'D'])));
        assert_eq!(lab1.names(Kind::OtherRaft), [""; 0]);
        Ok(())
    }

    #[test]
    fn a_rule_selects_buggy_and_correct_code() -> Result<()> {
        let rule = select("E1")?;
        let mutants = rule.names(Kind::Mutant);
        assert!(mutants.contains(&"E1a") && !mutants.contains(&"E10a"), "{mutants:?}");
        assert!(!rule.names(Kind::Variant).is_empty());
        assert!(rule.names(Kind::OtherRaft).contains(&"timers"));
        assert_eq!(select("E1 C1a")?.tests, rule.tests, "a mutant adds no test for correct code");
        assert_eq!(select("E1 timers")?.tests, None, "a Raft that is named runs all its tests");
        Ok(())
    }

    #[test]
    fn no_rule_is_validated_without_correct_code() -> Result<()> {
        let inventory = Inventory::read(&crate::shell::new()?)?;
        for rule in inventory.catalogue.mutants().map(|(of, _)| of.rule()).collect::<BTreeSet<_>>()
        {
            let items = inventory.by_rule(rule).items;
            assert!(
                items.iter().any(|it| matches!(it.0, Kind::Variant | Kind::OtherRaft)),
                "{rule}"
            );
        }
        Ok(())
    }

    #[test]
    fn a_name_that_selects_nothing_is_an_error() {
        for name in ["Z9", "lab6", "raft", "0/4", "5/4", "1/0", "a/b"] {
            let error = select(&format!("C1 {name}")).err().expect(name).to_string();
            assert!(error.starts_with(&format!("`{name}`")), "{error}");
        }
    }
}
