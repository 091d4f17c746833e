//! Builds the packages that the selected tests need, and says what it has found.

use std::fs;
use std::path::PathBuf;

use lab_picture::Picture;
use lab_record::{Failure, Finding};
use lab_tests::Test;

use crate::adapter::Spec;
use crate::build::{Builder, Built, Description, Package};
use crate::cli::Cli;
use crate::edition::{Edition, untested_labs};
use crate::error::{DOES_NOT_COMPILE, Error, FRAMEWORK_ERROR};
use crate::fields::{FILE_NAME, Mapping};
use crate::report::{self, Wording, labelled, say};
use crate::run::{self, Subject, package_of};
use crate::wasm::Compiler;

pub(super) struct Solution<'a> {
    pub(super) cli: &'a Cli,
    pub(super) edition: Edition,
    /// The selected tests that apply.
    pub(super) tests: Vec<&'static Test>,
    /// The others, each with the reason.
    pub(super) skipped: Vec<(&'static Test, String)>,
    /// The exit code of the service's build, if that has failed.
    pub(super) service_error: Option<u8>,
    subjects: Vec<(Package, Subject)>,
}

impl<'a> Solution<'a> {
    pub(super) fn open(cli: &'a Cli) -> Result<Self, Error> {
        let folder = cli.folder.canonicalize().map_err(|error| {
            Error::usage(
                format!("{}: {error}", cli.folder.display()),
                "the same command with the folder of your solution",
            )
        })?;
        let (builder, raft) = report::during("raft, with Go", || {
            let builder = Builder::new(&cli.launcher.sources, &cli.launcher.cache)?;
            builder.wasm(&folder, Package::Raft).map(|raft| (builder, raft))
        })?;
        let edition = Edition(raft.description.edition);
        let tests = run::select(&cli.tests, edition)?;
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
            tests,
            skipped: Vec::new(),
            service_error: None,
            subjects: Vec::new(),
        };
        solution.introduce(&builder, &raft.description);
        solution.skip(|test| run::reason_to_skip(test, &raft.description));
        if !solution.tests.is_empty() {
            let mapping = solution.add_raft(&builder, raft)?;
            if !solution.tests_of(Package::KvRaft).is_empty() {
                let service =
                    report::during("kvraft, with Go", || builder.wasm(&folder, Package::KvRaft));
                solution.add_service(&builder, service, mapping)?;
            }
        }
        Ok(solution)
    }

    fn introduce(&self, builder: &Builder, description: &Description) {
        let Description { root, edition, .. } = description;
        say(format!(
            "found   the edition of {edition} in {}; built with {}",
            root.display(),
            builder.go.version
        ));
        if builder.go.is_untested() {
            say("note    this Go is newer than any that the lab was tested with");
        }
        let untested = untested_labs(&description.folders);
        if self.cli.tests.is_empty() && !untested.is_empty() {
            say(format!("note    these labs of yours are not tested: {}", untested.join(", ")));
        }
        if self.edition.name_of("2A").is_some_and(|it| it != "2A")
            && self.cli.tests.iter().any(|it| it.starts_with('3'))
        {
            say("note    lab 3 is the key/value service here; for your 3A to 3D, write 2A to 2D");
        }
        let set = description.environment.iter().filter(|name| std::env::var(name).is_ok());
        set.for_each(|name| say(format!("note    your code gets the variable {name}")));
    }

    fn add_raft(&mut self, builder: &Builder, built: Built) -> Result<Mapping, Error> {
        let mut subject = self.compile(builder, built, Package::Raft)?;
        let probed = report::during("the field mapping", || subject.probe())?;
        if probed.saves_nothing {
            let evidence = "Raft has committed commands without saving any state".to_owned();
            subject.spec.description.unwritten.entry("2C".to_owned()).or_insert(evidence);
            subject.spec.has_snapshots = false;
            self.skip(|test| run::reason_to_skip(test, &subject.spec.description));
        }
        let mapping = self.corrected(&probed.mapping, &subject.spec.description)?;
        self.skip(|test| run::unknown_fields(test, &mapping));
        self.subjects.push((Package::Raft, subject.with_mapping(mapping.clone())?));
        Ok(mapping)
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
        built: Result<Built, Error>,
        mapping: Mapping,
    ) -> Result<(), Error> {
        let mut built = match built {
            Err(error)
                if matches!(error.code, DOES_NOT_COMPILE | FRAMEWORK_ERROR)
                    && !self.tests_of(Package::Raft).is_empty() =>
            {
                say(labelled("kvraft", error.facts.lines()));
                self.service_error = Some(error.code);
                self.skip(|it| {
                    (package_of(it) == Package::KvRaft)
                        .then(|| "kvraft does not build; see above".to_owned())
                });
                return Ok(());
            }
            built => built?,
        };
        for (_, raft) in &self.subjects {
            built.description.unwritten.extend(raft.spec.description.unwritten.clone());
        }
        self.skip(|test| run::reason_to_skip(test, &built.description));
        if !self.tests_of(Package::KvRaft).is_empty() {
            let subject = self.compile(builder, built, Package::KvRaft)?;
            self.subjects.push((Package::KvRaft, subject.with_mapping(mapping)?));
        }
        Ok(())
    }

    fn compile(&self, builder: &Builder, built: Built, package: Package) -> Result<Subject, Error> {
        let is_quick = run::is_quick(&self.tests_of(package), self.cli.runs.get());
        let wanted = if is_quick { Compiler::Baseline } else { Compiler::Optimising };
        let step = format!("{}, with wasmtime", package.name());
        let (code, compiler) = report::during(&step, || builder.machine_code(&built, wanted))?;
        let Built { description, folder } = built;
        let known =
            self.subjects.first().map_or(0, |(_, raft)| raft.spec.description.methods.len());
        for method in description.methods.iter().skip(known).filter(|it| !it.unexported.is_empty())
        {
            say(format!(
                "note    gob does not send the lower-case fields of {}: {}",
                method.name,
                method.unexported.join(", ")
            ));
        }
        let has_snapshots = run::lack_of_snapshots(package, &description).is_none();
        Subject::new(
            Spec { code, compiler, description, mapping: Mapping::default(), has_snapshots },
            folder,
        )
    }

    fn tests_of(&self, package: Package) -> Vec<&'static Test> {
        self.tests.iter().copied().filter(|test| package_of(test) == package).collect()
    }

    fn skip(&mut self, reason: impl Fn(&Test) -> Option<String>) {
        self.skipped.extend(self.tests.iter().filter_map(|test| Some((*test, reason(test)?))));
        self.tests.retain(|test| reason(test).is_none());
    }

    /// The package for one of `tests`.
    pub(super) fn subject(&self, test: &Test) -> &Subject {
        let found = self.subjects.iter().find(|(package, _)| *package == package_of(test));
        &found.expect("each test that applies has its package").1
    }

    /// For the slowest run of each package so far, if it was slow or the user has asked.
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
        Wording(&self.subject(test).spec.mapping)
    }

    /// The failure as the user reads it: with Go's names, excerpts, and the command that repeats it.
    pub(super) fn present(&self, test: &Test, seed: u64, failure: &Failure) -> Failure {
        let mut failure = self.wording(test).failure(test, failure);
        failure.replay = self.cli.replay_command(test.name, seed);
        failure.quote(|file| self.subject(test).spec.description.read_source(file));
        failure
    }

    /// Writes the picture of a run. `None` if the run has left none.
    pub(super) fn write_picture(
        &self,
        test: &Test,
        seed: u64,
        finding: &Finding,
    ) -> Result<Option<(Picture, PathBuf)>, Error> {
        let Some(Ok(mut picture)) = finding.picture.as_deref().map(Picture::parse) else {
            return Ok(None);
        };
        self.wording(test).picture(&mut picture);
        picture.set_failure(finding.failure.as_ref().map(|it| self.present(test, seed, it)));
        picture.add_sources(|file| self.subject(test).spec.description.read_source(file));
        let folder = self.cli.launcher.cache.join("pictures");
        // With the hash, no picture of another run or solution takes its place.
        let hash = finding.event_hash.unwrap_or_default() >> 32;
        let file = folder.join(format!("{}-{hash:08x}.html", test.name.replace("::", "-")));
        let written =
            fs::create_dir_all(folder).and_then(|()| fs::write(&file, lab_picture::page(&picture)));
        written.map_err(Error::at(&file))?;
        Ok(Some((picture, file)))
    }
}
