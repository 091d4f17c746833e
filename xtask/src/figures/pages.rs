//! Renders `docs/figures.md` from its template, and the README's table.
//!
//! In the template, a line `{{table NAME}}` stands for that table, and `{{facts STEP...}}` for the single
//! figures of these steps or groups. `{{release}}`, `{{framework}}` and `{{machine}}` may be anywhere.
//! Links begin with `../docs/`, so that they also work in the template.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, bail, ensure};
use xshell::Shell;

use super::data::{Published, Table};
use crate::shell::read_json;

const DATA: &str = "docs/figures.json";
const TEMPLATE: &str = "xtask/figures.template.md";
const PAGE: &str = "docs/figures.md";
const README: &str = "README.md";
const BEGIN: &str = "<!-- `cargo xtask release` writes this table -->\n";
const END: &str = "<!-- end of the table -->\n";

impl Published {
    pub(crate) fn read(sh: &Shell) -> Result<Self> {
        read_json(sh, DATA)
    }

    /// Writes the data file and the pages, or nothing if a page cannot be rendered.
    pub(crate) fn write(&self, sh: &Shell) -> Result<()> {
        for (file, text) in self.files(sh)? {
            sh.write_file(file, text)?;
            println!("wrote {file}");
        }
        Ok(())
    }

    fn files(&self, sh: &Shell) -> Result<[(&'static str, String); 3]> {
        let page = self.render(&sh.read_file(TEMPLATE)?).context(TEMPLATE)?;
        let readme = sh.read_file(README)?;
        let (Some((before, _)), Some((_, after))) =
            (readme.split_once(BEGIN), readme.split_once(END))
        else {
            bail!("{README} must have these lines:\n{BEGIN}{END}");
        };
        Ok([
            (DATA, serde_json::to_string_pretty(self)? + "\n"),
            (PAGE, format!("<!-- Rendered from {DATA} and {TEMPLATE}. Do not edit. -->\n{page}")),
            (README, format!("{before}{BEGIN}{}{END}{after}", self.table("headline")?)),
        ])
    }

    fn render(&self, template: &str) -> Result<String> {
        let machines: BTreeSet<_> = self.steps.values().map(|it| it.machine.as_str()).collect();
        let template = template
            .replace("](../docs/", "](")
            .replace("{{release}}", &self.release)
            .replace("{{framework}}", self.framework()?)
            .replace("{{machine}}", &Vec::from_iter(machines).join("; or "));
        let mut page = String::new();
        for line in template.lines() {
            let directive = line.strip_prefix("{{").and_then(|it| it.strip_suffix("}}"));
            page += &match directive.and_then(|it| it.split_once(' ')) {
                Some(("table", name)) => self.table(name)?.to_string(),
                Some(("facts", steps)) => self.facts(steps)?.to_string(),
                _ if line.contains("{{") => bail!("unknown placeholder in `{line}`"),
                _ => format!("{line}\n"),
            };
        }
        Ok(page)
    }

    /// The one framework of all measurements.
    fn framework(&self) -> Result<&str> {
        let mut steps: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for (step, measurement) in &self.steps {
            steps.entry(&measurement.framework).or_default().push(step);
        }
        match Vec::from_iter(steps.keys())[..] {
            [framework] => Ok(framework),
            _ => bail!(
                "the steps measured different frameworks; run the older ones again: {steps:?}"
            ),
        }
    }

    fn table(&self, name: &str) -> Result<&Table> {
        let found = self.steps.values().find_map(|it| it.figures.tables.get(name));
        found.with_context(|| format!("no step has measured the table `{name}`"))
    }

    fn facts(&self, names: &str) -> Result<Table> {
        let mut table = Table::new(&["what", "measured"]);
        for name in names.split(' ') {
            let is_named = |step: &str| step == name || step.starts_with(&format!("{name}::"));
            let steps = self.steps.iter().filter(|(step, _)| is_named(step));
            let facts: Vec<_> = steps.flat_map(|(_, it)| &it.figures.facts).collect();
            ensure!(!facts.is_empty(), "the step `{name}` has no figures");
            for fact in facts {
                table.push([fact.what.clone(), fact.measured.clone()]);
            }
        }
        Ok(table)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render(template: &str) -> Result<String> {
        with_frameworks("1a2b", "1a2b")?.render(template)
    }

    fn with_frameworks(first: &str, second: &str) -> Result<Published> {
        Ok(serde_json::from_value(serde_json::json!({
            "release": "9.9.9",
            "steps": {
                "lab5::cost": {
                    "framework": first,
                    "machine": "2 cores",
                    "facts": [{ "what": "a | b", "measured": "3 of 4" }],
                    "tables": { "times": { "columns": ["s"], "rows": [["7"]] } },
                },
                "serve": { "framework": second, "machine": "2 cores" },
            },
        }))?)
    }

    #[test]
    fn a_placeholder_becomes_its_figures() -> Result<()> {
        assert_eq!(render("{{release}} {{framework}} on {{machine}}")?, "9.9.9 1a2b on 2 cores\n");
        assert_eq!(render("{{table times}}")?, "| s |\n|---|\n| 7 |\n");
        assert!(render("{{facts lab5}}")?.ends_with("| a \\| b | 3 of 4 |\n"));
        Ok(())
    }

    #[test]
    fn figures_of_two_frameworks_are_not_published() -> Result<()> {
        let error = with_frameworks("1a2b", "3c4d")?.render("").expect_err("they differ");
        assert!(error.to_string().contains(r#""3c4d": ["serve"]"#), "{error}");
        Ok(())
    }

    #[test]
    fn a_placeholder_without_data_is_an_error() {
        for template in ["{{table missing}}", "{{facts lab5 missing}}", "a {{missing}}"] {
            let error = render(template).expect_err(template).to_string();
            assert!(error.contains("missing"), "{error}");
        }
    }

    #[test]
    fn the_pages_show_the_data_file() -> Result<()> {
        let sh = crate::shell::new()?;
        for (file, text) in Published::read(&sh)?.files(&sh)? {
            assert!(sh.read_file(file)? == text, "{file} needs `cargo xtask release --render`");
        }
        Ok(())
    }
}
