//! Builds a battery binary from a submission's sources, and checks that it may run.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use lab_bans::{Forbidden, find_hole};

use super::{foreign, statics};
use crate::battery::compile::Diagnosis;
use crate::battery::workspace::{Battery, Framework, NotBuilt, libraries};
use crate::files::set_mode;
use crate::intake::Sources;
use crate::run::runner::Runner;

impl Framework {
    /// Builds `sources`, checks the compiled code, and puts the binary into `home`, where runs can
    /// reach it. Returns its path.
    ///
    /// Some sources crash the compiler, or keep it waiting, or cannot even be written. Then the
    /// machine seems to be the cause. To find out, this function builds the reference between two
    /// tries that fail. If that works, the sources are the cause.
    pub(crate) fn build_checked(
        &self,
        sources: &Sources,
        home: &Path,
        runner: &Runner,
    ) -> Result<PathBuf, NotBuilt> {
        let build = |sources: &Sources| self.build_once(sources, home, runner);
        let first = build(sources);
        if !matches!(first, Err(NotBuilt::ByMachine(_))) {
            return first;
        }
        match self.reference().map(|reference| build(&reference)) {
            Ok(Ok(_)) => match build(sources) {
                Err(NotBuilt::ByMachine(why)) => {
                    Err(NotBuilt::DoesNotCompile(Diagnosis::of_crash(why)))
                }
                other => other,
            },
            Ok(Err(NotBuilt::Interrupted)) => Err(NotBuilt::Interrupted),
            _ => first,
        }
    }

    fn build_once(
        &self,
        sources: &Sources,
        home: &Path,
        runner: &Runner,
    ) -> Result<PathBuf, NotBuilt> {
        let folder = self.copy(sources)?;
        let folder = folder.path();
        let built = self.build(folder, runner);
        let objections = match &built {
            Ok(battery) => objections(battery, sources, folder)?,
            Err(NotBuilt::DoesNotCompile(why)) => quotes(&why.crates, sources, folder)?,
            Err(_) => String::new(),
        };
        if !objections.is_empty() {
            return Err(NotBuilt::Refused(objections));
        }
        fs::create_dir_all(home)?;
        set_mode(home, 0o755)?;
        let to = home.join("battery");
        fs::copy(built?.path, &to)?;
        set_mode(&to, 0o755)?;
        Ok(to)
    }
}

/// The reasons why the binary must not run. Empty if there are none.
fn objections(battery: &Battery, sources: &Sources, root: &Path) -> io::Result<String> {
    let mut lines: Vec<String> =
        sources.files.iter().filter_map(|(name, text)| find_hole(name, text)).collect();
    let mut forbidden = statics::find(&battery.object)?.forbidden;
    for library in &battery.libraries {
        let found = statics::find(&library.path)?;
        forbidden.extend(found.forbidden);
        if !sources.has_crate(&library.krate) {
            continue; // this crate comes from the reference
        }
        let files = foreign::find(&library.krate, &libraries(root), root)?;
        for file in files.ok_or_else(|| io::Error::other("it has no notes"))? {
            lines.push(not_own(&library.krate, &file));
        }
        for found in found.statics {
            let (name, kind, bytes) = (found.name, found.kind, found.byte_count);
            lines.push(format!("{} has a {kind}: {name} ({bytes} bytes)", library.krate));
        }
    }
    lines.extend(forbidden.iter().map(|forbidden| forbidden.told(&place(forbidden, sources))));
    if lines.iter().any(|line| line.contains("static: ")) {
        lines.push(
            "all servers of a test share it, and with it what only messages may tell them: keep \
             the state in the server's own struct"
                .to_owned(),
        );
    }
    Ok(lines.join("\n"))
}

/// The file and line that uses something forbidden, if a source shows it.
fn place(forbidden: &Forbidden, sources: &Sources) -> String {
    let line = |(name, text): (&String, &String)| Some(format!("{name}:{}", forbidden.line(text)?));
    sources.files.iter().find_map(line).unwrap_or_else(|| "it".to_owned())
}

/// The reasons why the author of `crates`, which do not compile, must not see the compiler's
/// messages: these may quote files of other people, such as the reference's.
fn quotes(crates: &BTreeSet<String>, sources: &Sources, root: &Path) -> io::Result<String> {
    let mut lines = Vec::new();
    for krate in crates.iter().map(String::as_str).filter(|krate| sources.has_crate(krate)) {
        match foreign::find(krate, &libraries(root), root)? {
            Some(files) => lines.extend(files.iter().map(|file| not_own(krate, file))),
            None => lines.extend(
                sources
                    .files
                    .iter()
                    .filter(|(name, text)| name.starts_with(krate) && foreign::may_read_files(text))
                    .map(|(name, _)| {
                        format!(
                            "it does not compile, and `{name}` may read other files: the \
                             compiler's messages are not shown, because they may quote these files"
                        )
                    }),
            ),
        }
    }
    Ok(lines.join("\n"))
}

fn not_own(krate: &str, file: &Path) -> String {
    format!("{krate} is compiled from `{}`, which is not among its own sources", file.display())
}
