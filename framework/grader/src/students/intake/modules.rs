//! Compares the names of source files with the modules that the sources declare.

use std::collections::BTreeSet;

/// The names after `mod` in a submission. A name in a comment counts too, which does no harm.
pub(super) struct Modules(BTreeSet<String>);

impl Modules {
    pub(super) fn in_texts<'a>(texts: impl Iterator<Item = &'a String>) -> Self {
        let mut names: BTreeSet<String> = ["lib", "mod"].map(str::to_owned).into();
        for text in texts {
            let words = text.split(|symbol: char| !symbol.is_alphanumeric() && symbol != '_');
            let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
            let declared = words.windows(2).filter(|pair| pair[0] == "mod");
            names.extend(declared.map(|pair| pair[1].to_owned()));
        }
        Modules(names)
    }

    /// Whether the compiler may look for the file at `path`.
    pub(super) fn may_need(&self, path: &str) -> bool {
        let file = path.rsplit('/').next().unwrap_or(path);
        self.declared_as(file.trim_end_matches(".rs")).is_some()
    }

    /// The path under which the compiler looks for the file on Linux. On macOS and Windows, `mod log`
    /// also finds `Log.rs`.
    pub(super) fn spelling(&self, path: &str) -> String {
        let spelt = |(depth, name): (usize, &str)| {
            let stem = name.trim_end_matches(".rs");
            match self.declared_as(stem) {
                // The crate and `src` are no modules.
                Some(module) if depth >= 2 => format!("{module}{}", &name[stem.len()..]),
                _ => name.to_owned(),
            }
        };
        path.split('/').enumerate().map(spelt).collect::<Vec<_>>().join("/")
    }

    fn declared_as(&self, name: &str) -> Option<&String> {
        self.0.get(name).or_else(|| self.0.iter().find(|it| it.eq_ignore_ascii_case(name)))
    }
}
