//! Builds the packages that the selected tests need, decides which tests apply, and prints what it
//! has found out about the solution.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use lab_picture::Picture;
use lab_record::RunSummary;
use lab_report::Failure;
use lab_tests::Test;

use crate::adapter::Spec;
use crate::build::{Builder, Built, Description, Layout, Package};
use crate::cli::Cli;
use crate::edition::{Edition, untested_labs};
use crate::error::{DOES_NOT_COMPILE, Error, FRAMEWORK_ERROR};
use crate::fields::{FILE_NAME, Mapping};
use crate::report::{self, Wording, labelled, say};
use crate::run::{self, Selection, Skip, Subject, package_of};
use crate::wasm::Compiler;

pub(super) struct Solution<'a> {
    pub(super) cli: &'a Cli,
    pub(super) edition: Edition,
    /// The selected tests that apply.
    pub(super) tests: Vec<&'static Test>,
    /// The selected tests that do not apply, each with the reason.
    pub(super) skipped: Vec<(&'static Test, Skip)>,
    /// The names of the skipped tests that count as failed.
    pub(super) demanded: Vec<&'static str>,
    /// The exit code for a service that has failed to build, if there is one.
    pub(super) service_error: Option<u8>,
    subjects: Vec<(Package, Subject)>,
}

/// Chooses the package to build first, whose description gives the edition. This is not always
/// Raft, because the tests of lab 1 must run even if Raft does not compile.
fn first_package(tests: &[&Test], layout: &Layout) -> Package {
    let is_needed = |package: &Package| {
        let mut tested = tests.iter().copied().map(package_of);
        tested.any(|other| other == *package || other.has_raft() && *package == Package::Raft)
    };
    let mut candidates = vec![Package::Raft, Package::KvSrv, Package::Lock];
    candidates.retain(|package| layout.has(*package));
    // `candidates` is not empty, because `prepare` rejects a folder without any of these packages.
    candidates.iter().copied().find(is_needed).unwrap_or(candidates[0])
}

impl<'a> Solution<'a> {
    pub(super) fn open(cli: &'a Cli) -> Result<Self, Error> {
        let folder = cli.folder.canonicalize().map_err(|error| {
            Error::usage(
                format!("{}: {error}", cli.folder.display()),
                "the same command with the folder of your solution",
            )
        })?;
        let builder = report::during("the lab's Go code", || {
            Builder::new(&cli.launcher.sources, &cli.launcher.cache)
        })?;
        let layout = builder.layout(&folder)?;
        let build = |package: Package| {
            report::during(&format!("{}, with Go", package.name()), || {
                builder.wasm(&folder, package)
            })
        };
        let selection = |edition| Selection { names: &cli.tests, layout: &layout, edition };
        // Only a built package tells the edition, and the folders are enough to choose that package.
        let likely = Edition(if layout.has(Package::Rsm) { 2025 } else { 2024 });
        let first = first_package(&selection(likely).tests(), &layout);
        let built = build(first)?;
        let edition = Edition(built.description.edition);
        let selection = selection(edition);
        selection.check()?;
        let mut tests = selection.tests();
        let absence = |test: &Test| run::absence(package_of(test), &layout, edition);
        if cli.tests.is_empty() {
            tests.retain(|test| !package_of(test).is_optional() || absence(test).is_none());
        }
        if cli.replay && tests.len() != 1 {
            let why = format!("a replay needs one test, and {} are selected", tests.len());
            return Err(Error::usage(
                why,
                "the same command with the full name of a test, such as 2B::rejoin",
            ));
        }
        let mut solution = Self {
            cli,
            edition,
            tests: tests.into_iter().map(|test| edition.view_of(test)).collect(),
            skipped: Vec::new(),
            demanded: Vec::new(),
            service_error: None,
            subjects: Vec::new(),
        };
        solution.introduce(&builder, selection, &built.description);
        solution.skip(absence);
        if first == Package::Raft {
            solution.add_raft(&builder, built)?;
        } else {
            solution.add_service(&builder, first, built)?;
        }
        for package in Package::ALL {
            if package == first || solution.tests_of(package).is_empty() {
                continue;
            }
            match build(package) {
                Ok(built) => solution.add_service(&builder, package, built)?,
                Err(error) => solution.leave_out(package, error)?,
            }
        }
        solution.demanded = selection.demanded(&solution.skipped);
        Ok(solution)
    }

    fn introduce(&self, builder: &Builder, selection: Selection<'_>, description: &Description) {
        let Description { root, edition, .. } = description;
        say(format!(
            "found   the edition of {edition} in {}; built with {}",
            root.display(),
            builder.go.version
        ));
        if builder.go.is_untested() {
            say("note    this Go is newer than any that the lab was tested with");
        }
        let untested = untested_labs(&selection.layout.folders);
        if self.cli.tests.is_empty() && !untested.is_empty() {
            say(format!("note    these labs of yours are not tested: {}", untested.join(", ")));
        }
        for note in selection.other_meanings() {
            say(format!("note    {note}"));
        }
        let set = description.environment.iter().filter(|name| std::env::var(name).is_ok());
        set.for_each(|name| say(format!("note    your code gets the variable {name}")));
    }

    fn add_raft(&mut self, builder: &Builder, built: Built) -> Result<(), Error> {
        self.skip_unwritten(Package::Raft, &built.description);
        if !self.tests.iter().any(|test| package_of(test).has_raft()) {
            return Ok(());
        }
        let mut subject = self.compile(builder, built, Package::Raft)?;
        let probed = report::during("the field mapping", || subject.probe())?;
        if probed.saves_nothing {
            let evidence = "Raft has committed commands without saving any state".to_owned();
            subject.spec.description.unwritten.entry("2C".to_owned()).or_insert(evidence);
            subject.spec.has_snapshots = false;
            self.skip_unwritten(Package::Raft, &subject.spec.description);
        }
        let mapping = self.corrected(&probed.mapping, &subject.spec.description)?;
        self.skip(|test| run::unknown_fields(test, &mapping));
        self.subjects.push((Package::Raft, subject.with_mapping(mapping)?));
        Ok(())
    }

    /// Applies the user's mapping file, and prints the result.
    fn corrected(&self, inferred: &Mapping, description: &Description) -> Result<Mapping, Error> {
        let file = self
            .cli
            .fields
            .clone()
            .or(Some(description.root.join(FILE_NAME)).filter(|it| it.exists()));
        let mut mapping = inferred.clone();
        if let Some(file) = &file {
            let text = fs::read_to_string(file).map_err(|error| error.to_string());
            text.and_then(|text| mapping.correct(&text, &description.methods)).map_err(|why| {
                Error::usage(
                    format!("{}: {why}", file.display()),
                    "the same command when the file is as in docs/go.md",
                )
            })?;
        }
        let mut lines = mapping.in_lines();
        if file.is_none() && mapping.has_status_codes() {
            lines.push(format!(
                "any other code counts as a refusal; if one means yes, add it in {FILE_NAME}"
            ));
        }
        lines.extend(file.map(|it| format!("with the corrections in {}", it.display())));
        lines.extend(
            inferred
                .replaced_in(&mapping)
                .iter()
                .map(|it| format!("the file overrides what the runner has inferred: {it}")),
        );
        lines.push(if mapping.is_complete() {
            "all message checks are on".to_owned()
        } else if !mapping.can_be_corrected() {
            "some message checks are off".to_owned()
        } else {
            format!("some message checks are off; {FILE_NAME} can name the fields (docs/go.md)")
        });
        say(labelled("fields", lines));
        Ok(mapping)
    }

    fn add_service(
        &mut self,
        builder: &Builder,
        package: Package,
        mut built: Built,
    ) -> Result<(), Error> {
        let mut mapping = Mapping::default();
        if let Some((Package::Raft, raft)) = self.subjects.first()
            && package.has_raft()
        {
            built.description.unwritten.extend(raft.spec.description.unwritten.clone());
            mapping = raft.spec.mapping.clone();
        }
        self.skip_unwritten(package, &built.description);
        if !self.tests_of(package).is_empty() {
            let subject = self.compile(builder, built, package)?;
            self.subjects.push((package, subject.with_mapping(mapping)?));
        }
        Ok(())
    }

    /// Skips the tests of a service that does not build. Returns `error` if no other test remains,
    /// or if the error is not about this service's code.
    fn leave_out(&mut self, package: Package, error: Error) -> Result<(), Error> {
        let is_alone = self.tests_of(package).len() == self.tests.len();
        if is_alone || !matches!(error.code, DOES_NOT_COMPILE | FRAMEWORK_ERROR) {
            return Err(error);
        }
        let name = package.name();
        say(labelled("build", format!("{name}: {}", error.facts).lines()));
        // A change to Raft can break the skeleton of a later lab. So an optional package affects
        // the exit code only if the user has named tests.
        if !package.is_optional() || !self.cli.tests.is_empty() {
            self.service_error = Some(error.code);
        }
        let skip = Skip::inapplicable(format!("{name} does not build; see above"));
        self.skip(|test| (package_of(test) == package).then(|| skip.clone()));
        Ok(())
    }

    /// Skips the tests of `package` that its sources rule out. An unwritten part of Raft also rules
    /// out the tests of the services that need it.
    fn skip_unwritten(&mut self, package: Package, description: &Description) {
        self.skip(|test| {
            if package_of(test) == package {
                run::reason_to_skip(test, description)
            } else if package == Package::Raft {
                run::unwritten_part(test, description)
            } else {
                None
            }
        });
    }

    fn compile(&self, builder: &Builder, built: Built, package: Package) -> Result<Subject, Error> {
        let is_quick = run::is_quick(&self.tests_of(package), self.cli.runs.get());
        let wanted = if is_quick { Compiler::Baseline } else { Compiler::Optimising };
        let step = format!("{}, with wasmtime", package.name());
        let (code, compiler) = report::during(&step, || builder.machine_code(&built, wanted))?;
        let Built { description, folder } = built;
        let earlier = self
            .subjects
            .iter()
            .filter(|(other, _)| other.has_raft() == package.has_raft())
            .flat_map(|(_, subject)| &subject.spec.description.methods);
        let known: BTreeSet<_> = earlier.map(|method| &method.service).collect();
        for method in &description.methods {
            if method.unexported.is_empty() || known.contains(&method.service) {
                continue;
            }
            say(format!(
                "note    gob does not send the lower-case fields of {}: {}",
                method.name,
                method.unexported.join(", ")
            ));
        }
        let has_snapshots = run::lack_of_snapshots(package, &description).is_none();
        Subject::new(
            Spec {
                package,
                code,
                compiler,
                description,
                mapping: Mapping::default(),
                has_snapshots,
            },
            folder,
        )
    }

    fn tests_of(&self, package: Package) -> Vec<&'static Test> {
        self.tests.iter().copied().filter(|test| package_of(test) == package).collect()
    }

    fn skip(&mut self, reason: impl Fn(&Test) -> Option<Skip>) {
        self.skipped.extend(self.tests.iter().filter_map(|test| Some((*test, reason(test)?))));
        self.tests.retain(|test| reason(test).is_none());
    }

    /// Returns the compiled package for `test`, which must be in `self.tests`.
    pub(super) fn subject(&self, test: &Test) -> &Subject {
        let found = self.subjects.iter().find(|(package, _)| *package == package_of(test));
        &found.expect("each test that applies has its package").1
    }

    /// Formats the profile of each package's slowest run so far, if that run was slow or the user
    /// has passed `--profile`.
    pub(super) fn profiles(&self) -> Vec<String> {
        let mut texts = Vec::new();
        for (_, subject) in &self.subjects {
            if let Some(profile) = &*subject.slowest.lock()
                && (self.cli.profile || profile.is_slow())
            {
                texts.push(labelled(
                    "slowest",
                    profile.in_lines(&subject.spec.description.statements),
                ));
            }
        }
        texts
    }

    pub(super) fn wording(&self, test: &Test) -> Wording<'_> {
        Wording { mapping: &self.subject(test).spec.mapping, package: package_of(test) }
    }

    /// Prepares a failure for the user: with Go names, source excerpts and the replay command.
    pub(super) fn present(&self, test: &Test, seed: u64, failure: &Failure) -> Failure {
        let mut failure = self.wording(test).failure(test, failure);
        failure.test = self.edition.label(test);
        failure.replay = self.cli.replay_command(test.name, seed);
        failure.quote(|file| self.subject(test).spec.description.read_source(file));
        failure
    }

    /// Writes the picture of a run as an HTML file. Returns `None` if the run has no picture.
    pub(super) fn write_picture(
        &self,
        test: &Test,
        seed: u64,
        summary: &RunSummary,
    ) -> Result<Option<(Picture, PathBuf)>, Error> {
        let Some(Ok(mut picture)) = summary.picture.as_deref().map(Picture::parse) else {
            return Ok(None);
        };
        self.wording(test).picture(&mut picture);
        picture.set_failure(summary.failure.as_ref().map(|it| self.present(test, seed, it)));
        picture.add_sources(|file| self.subject(test).spec.description.read_source(file));
        let folder = self.cli.launcher.cache.join("pictures");
        // The hash in the file name keeps other runs and solutions from overwriting this picture.
        let hash = summary.event_hash.unwrap_or_default() >> 32;
        let file = folder.join(format!("{}-{hash:08x}.html", test.name.replace("::", "-")));
        let written =
            fs::create_dir_all(folder).and_then(|()| fs::write(&file, lab_picture::page(&picture)));
        written.map_err(Error::at(&file))?;
        Ok(Some((picture, file)))
    }
}
