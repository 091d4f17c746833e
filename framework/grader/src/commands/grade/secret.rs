//! Chooses the seeds of a results folder. A new folder makes its own secret.

use std::fs;
use std::io::Write;
use std::path::Path;

use crate::commands::cli::GradeArgs;
use crate::error::GradeError;
use crate::results::Report;
use crate::results::ledger::{SECRET, Secret, Settings};
use crate::run::seeds::{SeedSource, Seeds, fingerprint};
use crate::support::files::absolute;

/// If the secret is shorter, people could guess it from the published seeds.
const SECRET_BYTES_MIN: usize = 16;

/// The seeds, and how the settings record them.
pub(super) struct Chosen {
    pub(super) seeds: Seeds,
    pub(super) secret: Option<Secret>,
    pub(super) seed: Option<u64>,
}

impl Chosen {
    fn counted(seed: Option<u64>) -> Self {
        Chosen { seeds: Seeds::Counted(seed.unwrap_or(1)), secret: None, seed }
    }

    fn secret(bytes: Vec<u8>, path: Option<String>, source: SeedSource) -> Self {
        let secret = Secret { path, fingerprint: fingerprint(&bytes), source };
        Chosen { seeds: Seeds::Secret(bytes, source), secret: Some(secret), seed: None }
    }
}

/// The seeds that the flags name, or else those with which `folder` was graded. `old` and `lines`
/// are its settings and its results. Appends the flags taken from `old` to `recalled`.
pub(super) fn choose(
    args: &GradeArgs,
    folder: &Path,
    old: Option<&Settings>,
    lines: &[Report],
    recalled: &mut Vec<String>,
) -> Result<Chosen, GradeError> {
    if args.seed.is_some() {
        return Ok(Chosen::counted(args.seed));
    }
    let old_secret = old.and_then(|old| old.secret.as_ref());
    let is_stored = old.is_some() || !lines.is_empty();
    if let Some(path) = &args.secret {
        let bytes = read(path)?;
        let source = match old_secret {
            Some(old) if old.fingerprint == fingerprint(&bytes) => old.source,
            None if old.is_none() && is_stored => SeedSource::Name,
            _ => SeedSource::Code,
        };
        return Ok(Chosen::secret(bytes, Some(absolute(path)), source));
    }
    match old_secret {
        Some(secret) => {
            recalled.extend(secret.path.as_ref().map(|path| format!("--secret {path}")));
            remembered(secret, folder)
        }
        None if is_stored => {
            let seed = old.and_then(|old| old.seed);
            recalled.extend(seed.map(|seed| format!("--seed {seed}")));
            Ok(Chosen::counted(seed))
        }
        None => {
            let own = folder.join(SECRET);
            let bytes = if own.exists() { read(&own)? } else { rand::random::<[u8; 32]>().into() };
            Ok(Chosen::secret(bytes, None, SeedSource::Code))
        }
    }
}

fn remembered(secret: &Secret, folder: &Path) -> Result<Chosen, GradeError> {
    let path = secret.path.as_ref().map_or(folder.join(SECRET), Into::into);
    // The secret may have come through a pipe, which cannot be read again.
    let bytes = if path.is_file() { read(&path).ok() } else { None };
    let Some(bytes) = bytes.filter(|bytes| fingerprint(bytes) == secret.fingerprint) else {
        let folder = folder.display();
        let path = path.display();
        let why = format!("`{folder}` was graded with a secret that is no longer in `{path}`");
        return Err(GradeError::usage(why, "the same command with --secret FILE"));
    };
    Ok(Chosen::secret(bytes, secret.path.clone(), secret.source))
}

/// The error for a share in a new folder, whose secret the other shares would not know.
pub(super) fn not_shared() -> GradeError {
    GradeError::usage(
        "all shares of a class need the same seeds, and each new folder makes its own secret",
        "head -c 32 /dev/urandom > secret        once, and then each share with --secret secret\n        \
         or each share with --seed 1, for seeds that students know",
    )
}

/// Saves the folder's own secret, if it has none yet. Only the user can read the file.
pub(super) fn keep(seeds: &Seeds, folder: &Path) -> Result<(), GradeError> {
    let path = folder.join(SECRET);
    let (Seeds::Secret(bytes, _), false) = (seeds, path.exists()) else { return Ok(()) };
    let write = || {
        let mut file = tempfile::NamedTempFile::new_in(folder)?;
        file.write_all(bytes)?;
        file.persist(&path)?.sync_all()
    };
    write().map_err(GradeError::not_written(&path))
}

fn read(path: &Path) -> Result<Vec<u8>, GradeError> {
    let secret = fs::read(path)
        .map_err(|error| GradeError::NotRead { path: path.to_owned(), why: error.to_string() })?;
    if secret.len() < SECRET_BYTES_MIN {
        let path = path.display();
        let bytes = secret.len();
        let why = format!(
            "the secret in `{path}` has {bytes} bytes\n  \
             with fewer than {SECRET_BYTES_MIN} people could guess it from the published seeds"
        );
        return Err(GradeError::usage(why, &format!("head -c 32 /dev/urandom > {path}")));
    }
    Ok(secret)
}
