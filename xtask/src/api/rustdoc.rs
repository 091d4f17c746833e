//! Runs rustdoc on the crates of the framework, and finds the definition of an item in any of them.

use std::collections::{BTreeMap, HashMap};
use std::path::Path;

use anyhow::{Context, Result};
use cargo_metadata::{DependencyKind, Metadata, Package};
use rustdoc_types::{Attribute, Crate, FORMAT_VERSION, Id, Item, ItemKind};
use xshell::{Shell, cmd};

/// The flags for rustdoc. The listing needs hidden items too, because their names can clash with
/// names in a submission.
pub(super) const FLAGS: [&str; 3] =
    ["-Zunstable-options", "--output-format=json", "--document-hidden-items"];
/// A script that runs rustdoc with `RUSTC_BOOTSTRAP`, which its unstable JSON output needs. Cargo
/// itself must not get this variable, or it would build everything again.
const WRAPPER: &str = "#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec rustdoc \"$@\"\n";

/// Identifies an item across crates. Each JSON file has IDs of its own.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Definition<'a> {
    /// The path of the definition. It begins with the crate, and includes private modules.
    pub(super) path: &'a [String],
    pub(super) kind: ItemKind,
}

impl<'a> Definition<'a> {
    pub(super) fn of(docs: &'a Crate, id: Id) -> Option<Self> {
        docs.paths.get(&id).map(|summary| Definition { path: &summary.path, kind: summary.kind })
    }

    pub(super) fn crate_name(self) -> &'a str {
        self.path.first().map_or("", String::as_str)
    }

    pub(super) fn name(self) -> &'a str {
        self.path.last().map_or("", String::as_str)
    }
}

/// The docs of the lab's own crates.
#[derive(Default)]
pub(super) struct Crates {
    docs: BTreeMap<String, Crate>,
    ids: HashMap<(Vec<String>, ItemKind), Id>,
    /// For each outside dependency, the part of its version that a compatible update keeps.
    pub(super) versions: BTreeMap<String, String>,
}

impl Crates {
    /// Documents `lab-tests` and the crates that it uses, in the workspace of `sh`.
    pub(super) fn read(sh: &Shell) -> Result<Self> {
        let metadata = cmd!(sh, "cargo metadata --no-deps --format-version=1").read()?;
        let metadata: Metadata = serde_json::from_str(&metadata)?;
        let packages = framework(&metadata);

        let wrapper = sh.create_dir("target/api")?.join("rustdoc");
        sh.write_file(&wrapper, WRAPPER)?;
        cmd!(sh, "chmod +x {wrapper}").quiet().run()?;
        let selection = packages.iter().map(|package| format!("--package={}", package.name));
        cmd!(sh, "cargo doc --quiet --locked --no-deps --lib {selection...}")
            .env("RUSTDOC", wrapper)
            .env("RUSTDOCFLAGS", FLAGS.join(" ") + " --cap-lints=allow")
            .quiet()
            .run()?;

        let mut crates = Crates::default();
        for package in packages {
            let name = package.name.replace('-', "_");
            crates.add(&name, metadata.target_directory.join("doc").as_std_path())?;
            crates.add_versions(package);
        }
        Ok(crates)
    }

    /// Reads the JSON of the crate `name` from `folder`.
    pub(super) fn add(&mut self, name: &str, folder: &Path) -> Result<()> {
        let file = folder.join(format!("{name}.json"));
        let json =
            std::fs::read(&file).with_context(|| format!("cannot read {}", file.display()))?;
        let docs: Crate = serde_json::from_slice(&json).with_context(|| {
            format!(
                "{} does not have rustdoc's format {FORMAT_VERSION}; use the Rust of \
                 .github/actions/prepare, or update `rustdoc-types` in xtask",
                file.display()
            )
        })?;
        for (id, summary) in docs.paths.iter().filter(|(_, summary)| summary.crate_id == 0) {
            self.ids.insert((summary.path.clone(), summary.kind), *id);
        }
        self.docs.insert(name.to_owned(), docs);
        Ok(())
    }

    fn add_versions(&mut self, package: &Package) {
        for dependency in &package.dependencies {
            if dependency.kind == DependencyKind::Normal
                && dependency.path.is_none()
                && let Some(version) = dependency.req.comparators.first()
            {
                let compatible = match (version.major, version.minor) {
                    (0, Some(minor)) => format!("0.{minor}"),
                    (major, _) => major.to_string(),
                };
                self.versions.insert(dependency.name.replace('-', "_"), compatible);
            }
        }
    }

    pub(super) fn get(&self, name: &str) -> Option<&Crate> {
        self.docs.get(name)
    }

    pub(super) fn is_own(&self, definition: Definition<'_>) -> bool {
        self.docs.contains_key(definition.crate_name())
    }

    /// The item of one of the lab's own crates, with the docs that its IDs refer to.
    pub(super) fn find(&self, definition: Definition<'_>) -> Result<(&Crate, &Item)> {
        let docs = self.get(definition.crate_name());
        let id = self.ids.get(&(definition.path.to_vec(), definition.kind));
        let found = docs.zip(id).and_then(|(docs, id)| Some((docs, docs.index.get(id)?)));
        found.with_context(|| format!("rustdoc does not describe {}", definition.path.join("::")))
    }
}

/// The package `lab-tests`, and the workspace members that it depends on, except optional ones.
fn framework(metadata: &Metadata) -> Vec<&Package> {
    let mut packages: Vec<&Package> = Vec::new();
    let mut pending = vec!["lab-tests"];
    while let Some(name) = pending.pop() {
        let is_named = |package: &&Package| *package.name == name;
        if !packages.iter().any(is_named)
            && let Some(package) = metadata.packages.iter().find(is_named)
        {
            let all = package.dependencies.iter();
            let needed = all.filter(|it| it.kind == DependencyKind::Normal && !it.optional);
            pending.extend(needed.map(|dependency| dependency.name.as_str()));
            packages.push(package);
        }
    }
    packages
}

/// The items with these IDs. Private ones are skipped, because rustdoc's index lacks them.
pub(super) fn items<'a>(docs: &'a Crate, ids: &'a [Id]) -> impl Iterator<Item = &'a Item> {
    ids.iter().filter_map(|id| docs.index.get(id))
}

pub(super) fn name(item: &Item) -> &str {
    item.name.as_deref().unwrap_or("_")
}

pub(super) fn is_hidden(item: &Item) -> bool {
    item.attrs.iter().any(|it| matches!(it, Attribute::Other(text) if text == "#[doc(hidden)]"))
}

/// The name that rustdoc's JSON uses for a kind, such as `type_alias`.
pub(super) fn kind_name(kind: ItemKind) -> String {
    serde_json::json!(kind).as_str().unwrap_or("item").to_owned()
}
