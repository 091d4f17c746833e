//! Renders `docs/figures.md` from its template, and the README's table.
//!
//! In the template, a line `{{table NAME}}` stands for that table, and `{{facts STEP...}}` for the single
//! figures of these steps or groups. `{{release}}` and `{{machine}}` may be anywhere. Links begin with
//! `../docs/`, so that they also work in the template.

use std::collections::BTreeSet;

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
            (README, format!("{before}{BEGIN}{}{END}{after}", self.table("headline")?.1)),
        ])
    }

    fn render(&self, template: &str) -> Result<String> {
        let machines: BTreeSet<_> = self.steps.values().map(|it| it.machine.as_str()).collect();
        let template = template
            .replace("](../docs/", "](")
            .replace("{{release}}", &self.release)
            .replace("{{machine}}", &Vec::from_iter(machines).join("; or "));
        let mut page = String::new();
        for line in template.lines() {
            let directive = line.strip_prefix("{{").and_then(|it| it.strip_suffix("}}"));
            page += &match directive.and_then(|it| it.split_once(' ')) {
                Some(("table", name)) => {
                    let (step, table) = self.table(name)?;
                    format!("{table}\nStep `{step}`, framework {}.\n", self.steps[step].framework)
                }
                Some(("facts", steps)) => self.facts(steps)?.to_string(),
                _ if line.contains("{{") => bail!("unknown placeholder in `{line}`"),
                _ => format!("{line}\n"),
            };
        }
        Ok(page)
    }

    /// The step that has the table `name`, and that table.
    fn table(&self, name: &str) -> Result<(&String, &Table)> {
        let mut steps = self.steps.iter();
        let found = steps.find_map(|(step, it)| Some((step, it.figures.tables.get(name)?)));
        found.with_context(|| format!("no step has measured the table `{name}`"))
    }

    fn facts(&self, names: &str) -> Result<Table> {
        let mut table = Table::new(&["what", "measured", "step", "framework"]);
        for name in names.split(' ') {
            let mut is_found = false;
            let is_named = |step: &str| step == name || step.starts_with(&format!("{name}::"));
            for (step, measurement) in self.steps.iter().filter(|(step, _)| is_named(step)) {
                for fact in &measurement.figures.facts {
                    let step = format!("`{step}`");
                    let row = [&fact.what, &fact.measured, &step, &measurement.framework];
                    table.push(row.map(String::clone));
                    is_found = true;
                }
            }
            ensure!(is_found, "the step `{name}` has no figures");
        }
        Ok(table)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render(template: &str) -> Result<String> {
        let published: Published = serde_json::from_value(serde_json::json!({
            "release": "9.9.9",
            "steps": { "lab5::cost": {
                "framework": "1a2b",
                "machine": "2 cores",
                "facts": [{ "what": "a | b", "measured": "3 of 4" }],
                "tables": { "times": { "columns": ["s"], "rows": [["7"]] } },
            }},
        }))?;
        published.render(template)
    }

    #[test]
    fn each_figure_is_shown_with_its_step_and_its_framework() -> Result<()> {
        assert_eq!(render("{{release}} on {{machine}}")?, "9.9.9 on 2 cores\n");
        let table = "| s |\n|---|\n| 7 |\n\nStep `lab5::cost`, framework 1a2b.\n";
        assert_eq!(render("{{table times}}")?, table);
        assert!(
            render("{{facts lab5}}")?.ends_with("| a \\| b | 3 of 4 | `lab5::cost` | 1a2b |\n")
        );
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
