//! Finds state in a submission's compiled crates that all servers of a process would share.
//!
//! Servers that share memory don't need consensus, and such state would also pass from one run to
//! the next. This module checks the compiled objects, not the source, because macros, generic
//! functions and types can hide a mutable or thread-local static. In the object it is always bytes
//! in a writable section. An unused static leaves no bytes, and does no harm.
//!
//! Servers can also share leaked memory, without a static of their own. But then they need a global
//! place to exchange a pointer. The standard library has some, such as the panic hook, so this
//! module also searches the objects for calls that use those.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::Path;

use lab_bans::{FORBIDDEN, Forbidden};
use object::read::archive::ArchiveFile;
use object::{Object, ObjectSection, ObjectSymbol, SectionKind};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Static {
    /// Its name, such as `raft::state::VOTES`, if the compiler left one.
    pub(crate) name: String,
    pub(crate) byte_count: u64,
    /// A description of its kind, such as "mutable static".
    pub(crate) kind: &'static str,
}

/// The forbidden statics and calls that were found in some object files.
#[derive(Debug, Default)]
pub(crate) struct ForbiddenUses {
    /// Every mutable or thread-local static.
    pub(crate) statics: BTreeSet<Static>,
    /// The forbidden parts of the standard library that the objects call.
    pub(crate) forbidden: BTreeSet<&'static Forbidden>,
}

/// Checks the single object at `path`, or all objects of the library there.
///
/// # Errors
///
/// If the file cannot be read, or if a member is not an object file. The check then has no result.
pub(crate) fn find(path: &Path) -> io::Result<ForbiddenUses> {
    let bytes = fs::read(path)?;
    let mut found = ForbiddenUses::default();
    for object in objects(&bytes).map_err(io::Error::other)? {
        find_in(&object, &mut found.statics);
        found.forbidden.extend(forbidden_in(&object));
    }
    Ok(found)
}

fn objects(bytes: &[u8]) -> object::Result<Vec<object::File<'_>>> {
    let Ok(archive) = ArchiveFile::parse(bytes) else {
        return Ok(vec![object::File::parse(bytes)?]);
    };
    let mut members = archive.members().collect::<Result<Vec<_>, _>>()?;
    // An `.rmeta` member holds the crate's metadata, not code.
    members.retain(|member| !member.name().ends_with(b".rmeta"));
    members.iter().map(|member| object::File::parse(member.data(bytes)?)).collect()
}

fn forbidden_in(object: &object::File<'_>) -> impl Iterator<Item = &'static Forbidden> {
    let needed = object.symbols().filter(|symbol| symbol.is_undefined());
    let names: Vec<String> = needed.filter_map(|symbol| symbol.name().ok().map(readable)).collect();
    FORBIDDEN.iter().filter(move |forbidden| names.iter().any(|name| forbidden.is_behind(name)))
}

fn find_in(object: &object::File<'_>, found: &mut BTreeSet<Static>) {
    for section in object.sections() {
        let kind = match section.kind() {
            SectionKind::Data | SectionKind::UninitializedData => "mutable static",
            SectionKind::Tls | SectionKind::UninitializedTls | SectionKind::TlsVariables => {
                "thread-local static"
            }
            _ => continue,
        };
        let section_name = section.name().unwrap_or_default();
        // Mach-O has bitcode in a segment of its own, which the linker drops.
        let is_bitcode = section.segment_name() == Ok(Some("__LLVM"));
        if section.size() == 0 || is_bitcode || is_of_the_compiler(section_name) {
            continue;
        }
        let in_section = |symbol: &object::Symbol<'_, '_>| {
            symbol.section_index() == Some(section.index())
                && symbol.kind() != object::SymbolKind::Section
        };
        let names: Vec<&str> = object
            .symbols()
            .filter(in_section)
            .filter_map(|symbol| symbol.name().ok())
            // Mach-O has a label such as `ltmp1` at the start of each section.
            .filter(|name| !name.is_empty() && !name.starts_with("ltmp"))
            .collect();
        let name = match names.as_slice() {
            [] => section_name.to_owned(),
            names => names.iter().map(|name| readable(name)).collect::<Vec<_>>().join(", "),
        };
        found.insert(Static { name, byte_count: section.size(), kind });
    }
}

/// Whether `section` holds the compiler's tables of pointers. The loader writes them once, and they
/// are read-only afterwards.
fn is_of_the_compiler(section: &str) -> bool {
    section.starts_with(".data.rel.ro")
        || section.contains("DW.ref.rust_eh_personality")
        || section.starts_with("__const")
}

fn readable(symbol: &str) -> String {
    format!("{:#}", rustc_demangle::demangle(symbol))
}
