//! Reads the public names of a crate from rustdoc's JSON. A parser would miss those that macros define.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use super::Api;

/// The flags with which rustdoc finds the libraries that `cargo test` has built for the battery.
pub(super) fn library_flags(root: &Path) -> Vec<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--no-run", "-plab-tests", "--test=battery", "--message-format=json"]);
    let output = run(cargo.current_dir(root));
    let mut libraries = BTreeMap::new();
    for message in serde_json::Deserializer::from_slice(&output).into_iter::<Value>().flatten() {
        let target = &message["target"];
        if message["reason"] == "compiler-artifact"
            && matches!(text(&target["kind"][0]), "lib" | "rlib" | "proc-macro")
        {
            let file = text(&message["filenames"][0]);
            libraries.insert(text(&target["name"]).to_owned(), file.to_owned());
        }
    }
    let mut flags = Vec::new();
    for (name, file) in &libraries {
        let folder = Path::new(file).parent().expect("a folder").display();
        flags.extend([format!("--extern={name}={file}"), format!("-Ldependency={folder}")]);
    }
    flags.sort();
    flags.dedup();
    flags
}

/// The API of the crate whose root is `source`.
pub(super) fn read(name: &str, source: &Path, flags: &[String], scratch: &Path) -> Api {
    // The JSON is unstable. Only rustdoc gets this variable: with it, cargo would build everything again.
    let mut rustdoc = Command::new("rustdoc");
    rustdoc.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--output-format=json"]);
    rustdoc.args(["--document-hidden-items", "--edition=2024", "--crate-type=lib"]);
    run(rustdoc.args(["--crate-name", name]).arg(source).args(flags).arg("-o").arg(scratch));
    let json = fs::read(scratch.join(format!("{name}.json"))).expect("rustdoc's output");
    let docs: Value = serde_json::from_slice(&json).expect("JSON");
    let mut reader = Reader { docs: &docs, api: Api::new(), ancestors: Vec::new() };
    reader.add_members(name, &docs["root"]);
    reader.api
}

struct Reader<'a> {
    docs: &'a Value,
    api: Api,
    /// The IDs on the current path. Re-exports can form a cycle.
    ancestors: Vec<&'a Value>,
}

impl<'a> Reader<'a> {
    /// The name, the kind and the details of an item. `None` if it belongs to another crate.
    fn item(&self, id: &Value) -> Option<(&'a Value, &'a str, &'a Value)> {
        let item = self.docs["index"].get(id.to_string()).filter(|it| it["crate_id"] == 0)?;
        let (kind, details) = item["inner"].as_object()?.iter().next()?;
        Some((&item["name"], kind, details))
    }

    fn add(&mut self, path: &str, id: &'a Value) {
        let kind = match self.item(id) {
            Some((_, kind, _)) => kind,
            None => self.docs["paths"][id.to_string()]["kind"].as_str().unwrap_or("item"),
        };
        self.api.insert(format!("{path} {kind}"));
        self.add_members(path, id);
    }

    fn add_members(&mut self, path: &str, id: &'a Value) {
        let members = match self.item(id) {
            _ if self.ancestors.contains(&id) => return,
            Some((_, "module", details)) => &details["items"],
            Some((_, "enum", details)) => &details["variants"],
            Some((_, "trait", details)) => {
                self.add_supertraits(path, details);
                &details["items"]
            }
            _ => return,
        };
        self.ancestors.push(id);
        for member in list(members) {
            match self.item(member).expect("rustdoc describes each member") {
                (_, "use", import) => self.add_import(path, import),
                (name, ..) => self.add(&format!("{path}::{}", text(name)), member),
            }
        }
        self.ancestors.pop();
    }

    /// A supertrait brings its methods along.
    fn add_supertraits(&mut self, path: &str, details: &Value) {
        for bound in list(&details["bounds"]).iter().filter_map(|it| it.get("trait_bound")) {
            let name = text(&bound["trait"]["path"]).rsplit("::").next().unwrap_or_default();
            self.api.insert(format!("{path}::{name} supertrait"));
        }
    }

    fn add_import(&mut self, path: &str, import: &'a Value) {
        if import["is_glob"] == false {
            self.add(&format!("{path}::{}", text(&import["name"])), &import["id"]);
        } else if self.item(&import["id"]).is_some() {
            self.add_members(path, &import["id"]);
        } else {
            self.api.insert(format!("{path}::* glob"));
        }
    }
}

fn run(command: &mut Command) -> Vec<u8> {
    let output = command.output().expect("the toolchain is installed");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

#[track_caller]
fn text(value: &Value) -> &str {
    value.as_str().expect("the format of the JSON has not changed")
}

#[track_caller]
fn list(value: &Value) -> &[Value] {
    value.as_array().expect("the format of the JSON has not changed")
}
