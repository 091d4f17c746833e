//! The one Go program that a worker process tests. It is a global, because the constructors that
//! the battery calls have no parameter for it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::OnceLock;

use lab_harness::cluster::Capability;
use labrpc::MethodName;
use labrt_host::{Place, SourceLine};
use parking_lot::Mutex;
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};
use serde::{Deserialize, Serialize};

use crate::build::{Description, Package, Statement};
use crate::fields::Mapping;
use crate::wasm::{Compiler, Environment, Instance, Module};

/// The settings of Go's garbage collector. With the defaults, it would collect a small heap all the
/// time.
const GC_SETTINGS: [&str; 2] = ["GOGC=200", "GOMEMLIMIT=768MiB"];

/// Everything that a worker needs to load and test a package. The command writes it to a JSON file.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Spec {
    pub(crate) package: Package,
    pub(crate) code: PathBuf,
    pub(crate) compiler: Compiler,
    pub(crate) description: Description,
    pub(crate) mapping: Mapping,
    /// Whether a test may ask for snapshots.
    pub(crate) has_snapshots: bool,
}

impl Spec {
    /// The capabilities that the solution lacks. The battery leaves out the steps that need them.
    pub(crate) fn lacks(&self) -> Vec<Capability> {
        let mut lacks = Vec::new();
        if self.description.unwritten.contains_key("2C") {
            lacks.push(Capability::Persistence);
        }
        if !self.has_snapshots {
            lacks.push(Capability::Snapshots);
        }
        // MIT's lab 4 does not require these capabilities. Most solutions lack one, which would end
        // each randomized test before it finds a bug.
        if matches!(self.package, Package::ShardCtrler | Package::ShardKv) {
            lacks.extend([
                Capability::Duplicates,
                Capability::ProgressInPartitions,
                Capability::NoGroups,
                Capability::LargeNumbers,
            ]);
        }
        // A duplicate can overtake its original, and then no clerk can tell the outcome of a put.
        if matches!(self.package, Package::Rsm | Package::KvRaft1 | Package::ShardKv1) {
            lacks.push(Capability::Duplicates);
        }
        if self.description.unwritten.contains_key("5B") {
            lacks.push(Capability::ControllerRecovery);
        }
        lacks.extend(self.mapping.lacks());
        lacks
    }
}

pub(crate) struct Program {
    pub(crate) spec: &'static Spec,
    /// The methods of each service.
    pub(super) services: BTreeMap<&'static str, Vec<&'static str>>,
    /// Notes for the user about Go's behaviour, which the battery cannot observe.
    pub(crate) notes: Mutex<BTreeSet<String>>,
    module: Module,
    variables: Vec<String>,
    lines: Mutex<BTreeMap<(&'static str, u32), &'static SourceLine>>,
    statements: OnceLock<Vec<Vec<Place>>>,
}

static PROGRAM: OnceLock<Program> = OnceLock::new();

impl Program {
    pub(crate) fn load(spec: Spec) -> wasmtime::Result<&'static Self> {
        let spec = &*Box::leak(Box::new(spec));
        let mut services = BTreeMap::<&str, Vec<&str>>::new();
        for method in &spec.description.methods {
            services.entry(&method.service).or_default().push(&method.name);
        }
        let own = spec.description.environment.iter();
        let own = own.filter_map(|name| Some(format!("{name}={}", std::env::var(name).ok()?)));
        let variables = GC_SETTINGS.map(String::from).into_iter().chain(own).collect();
        let module = Module::load(&spec.code, spec.compiler)?;
        Ok(PROGRAM.get_or_init(|| Self {
            spec,
            services,
            notes: Mutex::default(),
            module,
            variables,
            lines: Mutex::default(),
            statements: OnceLock::new(),
        }))
    }

    pub(crate) fn get() -> &'static Self {
        PROGRAM.get().expect("a worker loads its program first")
    }

    pub(super) fn start(&'static self) -> Instance {
        const SECOND: u64 = 1_000_000_000;
        // Solutions seed their timeouts from the clock, so a fixed date would give the same
        // timeouts in every run. The small offset fills the last digits, which virtual time leaves
        // at 0.
        let date = labrt_host::random::stream("date")
            .random_range(1_600_000_000 * SECOND..1_900_000_000 * SECOND);
        let mut random = ChaCha8Rng::seed_from_u64(labrt::rand::random());
        let date_nanos = date + random.random_range(0..100);
        let place = |file: &str, line| Self::get().place(file, line);
        let statements = || Self::get().statements();
        Instance::new(
            &self.module,
            Environment { variables: &self.variables, date_nanos, random, place, statements },
        )
    }

    fn place(&self, compiled: &str, line: u32) -> Option<Place> {
        let description = &self.spec.description;
        let (file, wrappers) = description.files.get_key_value(description.own_file(compiled)?)?;
        if wrappers.iter().any(|(first, last)| (first..=last).contains(&&line)) {
            return None;
        }
        Some(self.line(file, line))
    }

    fn line(&self, file: &'static str, line: u32) -> Place {
        let new = || &*Box::leak(Box::new(SourceLine { file: file.to_owned(), line }));
        Place::Guest(self.lines.lock().entry((file, line)).or_insert_with(new))
    }

    fn statements(&self) -> &[Vec<Place>] {
        let lines = |it: &'static Statement| {
            (it.first..=it.last).map(|line| self.line(&it.file, line)).collect()
        };
        self.statements.get_or_init(|| self.spec.description.statements.iter().map(lines).collect())
    }

    /// The name for a goroutine that is started at `place`.
    pub(super) fn goroutine_name(&self, place: Place) -> Option<String> {
        self.spec.description.goroutines.get(&place.to_string()).cloned()
    }

    /// Looks up the method that a call names as `Service.Method`.
    pub(super) fn method(&self, name: &str) -> MethodName {
        let (service, method) = name.rsplit_once('.').unwrap_or(("", name));
        let known = self
            .spec
            .description
            .methods
            .iter()
            .find(|it| it.service == service && it.name == method);
        match known {
            Some(known) => MethodName { service: &known.service, method: &known.name },
            // The network ends the run when such a call reaches a server.
            None => {
                MethodName { service: service.to_owned().leak(), method: method.to_owned().leak() }
            }
        }
    }
}
