//! Compiles a package of the solution to wasm, and the wasm to machine code.

use std::ffi::OsStr;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::de::DeserializeOwned;
use tempfile::TempDir;

use super::description::{Description, Layout, Problem};
use super::package::Package;
use super::toolchain::{Toolchain, output, unless_shortage};
use crate::error::Error;
use crate::wasm::Compiler;

/// The number of compiled modules in the cache. Each edit of a solution adds about 20 MB.
const CACHED_MAX: usize = 12;
/// A work folder of this age belongs to a command that was killed.
const ABANDONED: Duration = Duration::from_secs(7 * 24 * 3600);

pub(crate) struct Builder {
    pub(crate) go: Toolchain,
    prepare: PathBuf,
    cache: PathBuf,
}

/// A package that has been compiled to wasm.
pub(crate) struct Built {
    pub(crate) description: Description,
    /// The build folder. Each command has its own, so that an edit of the solution and a second
    /// command do not disturb a long run.
    pub(crate) folder: TempDir,
}

impl Builder {
    /// Builds the Go program `prepare` from `sources`. This must use the user's own Go, because
    /// `prepare` reads the packages that this Go compiles, and their format depends on the release.
    pub(crate) fn new(sources: &Path, cache: &Path) -> Result<Self, Error> {
        let mut go = Toolchain::find().map_err(unless_shortage)?;
        for folder in ["work", "code"].map(|name| cache.join(name)) {
            fs::create_dir_all(&folder).map_err(Error::at(&folder))?;
        }
        go.allow_overlay(cache)?;
        let prepare = cache.join(format!("prepare-{}", go.version));
        let mut build = go.command("go");
        build.current_dir(sources).args(["build", "-o"]).arg(&prepare).arg("./prepare");
        output(&mut build).map_err(|why| {
            let facts = format!("{} cannot build the lab's own Go code: {why}", go.version);
            unless_shortage(Error::toolchain(facts))
        })?;
        Ok(Self { go, prepare, cache: cache.to_owned() })
    }

    pub(crate) fn layout(&self, solution: &Path) -> Result<Layout, Error> {
        self.prepare(&[solution.as_ref()])
    }

    pub(crate) fn wasm(&self, solution: &Path, package: Package) -> Result<Built, Error> {
        let work = self.cache.join("work");
        let folder = TempDir::with_prefix_in(package.name(), &work).map_err(Error::at(&work))?;
        let description =
            self.prepare(&[solution.as_ref(), package.name().as_ref(), folder.path().as_ref()])?;
        Ok(Built { description, folder })
    }

    fn prepare<T: DeserializeOwned>(&self, arguments: &[&OsStr]) -> Result<T, Error> {
        let answer: Result<T, Problem> = output(self.go.command(&self.prepare).args(arguments))
            .and_then(|json| serde_json::from_str(&json).map_err(|error| error.to_string()))
            .map_err(|why| Error::machine(format!("the reader of Go sources has failed: {why}")))?;
        answer.map_err(|problem| unless_shortage(problem.into()))
    }

    /// Returns the file with the machine code, and the compiler that produced it. Cached code of
    /// the optimising compiler is preferred, even if `wanted` is the baseline compiler.
    pub(crate) fn machine_code(
        &self,
        built: &Built,
        wanted: Compiler,
    ) -> Result<(PathBuf, Compiler), Error> {
        let [wasm, own] =
            ["solution.wasm", "solution.cwasm"].map(|it| built.folder.path().join(it));
        let wasm = fs::read(&wasm).map_err(Error::at(&wasm))?;
        let failed = |error| Error::machine(format!("wasmtime cannot compile here: {error:#}"));
        let cached = |compiler: Compiler| {
            let mut hasher = DefaultHasher::new();
            (&wasm, compiler.engine().map_err(failed)?.precompile_compatibility_hash())
                .hash(&mut hasher);
            Ok::<_, Error>(
                self.cache.join(format!("code/{compiler:?}-{:016x}.cwasm", hasher.finish())),
            )
        };
        for compiler in [Compiler::Optimising, wanted] {
            if fs::hard_link(cached(compiler)?, &own).is_ok() {
                return Ok((own, compiler));
            }
        }
        let code = wanted.engine().and_then(|it| it.precompile_module(&wasm)).map_err(failed)?;
        fs::write(&own, code).map_err(Error::at(&own))?;
        let _ = fs::hard_link(&own, cached(wanted)?); // the cache only saves time
        self.clean_up();
        Ok((own, wanted))
    }

    fn clean_up(&self) {
        let by_age = |folder: &str| {
            let entries = fs::read_dir(self.cache.join(folder)).into_iter().flatten().flatten();
            let age = |it: &fs::DirEntry| it.metadata().ok()?.modified().ok()?.elapsed().ok();
            let mut aged: Vec<_> = entries.filter_map(|it| Some((age(&it)?, it.path()))).collect();
            aged.sort();
            aged.into_iter()
        };
        // Errors are ignored, because another command may remove the same files first.
        for (_, file) in by_age("code").skip(CACHED_MAX) {
            let _ = fs::remove_file(file);
        }
        for (_, folder) in by_age("work").filter(|(age, _)| *age > ABANDONED) {
            let _ = fs::remove_dir_all(folder);
        }
    }
}
