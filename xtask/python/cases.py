"""Checks the reports about the bugs in selftest/reports/cases.toml."""

import json
import re
from typing import Any

from audit import audit
from gradings import FOLDER, Report, run_mutants
from solutions import ROOT, changed, read_toml, solution


def faults(case: dict[str, Any], report: Report) -> list[str]:
    examples = [cause["example"] for cause in report["causes"]]
    text = "\n\n".join(run["text"] for run in report["failures"] if run["failure"] in examples)
    # A report wraps its long lines and indents the continuation. Join them again.
    text = re.sub(r"\n {12}(?=\S)|\n {6}(?=\S)", " ", text)
    found = [f"it lacks `{phrase}`" for phrase in case["says"] if phrase not in text]
    own_text = re.sub(r"(?m)^[ >]+\d+ \|.*", "", text)
    found += [f"it has `{phrase}`" for phrase in case["never"] if phrase in own_text]
    if len(examples) != case["causes"]:
        found.append(f"it has {len(examples)} causes, not {case['causes']}")
    return [f"{case['name']}: {'; '.join(found)}\n{text}\n"] if found else []


def check() -> None:
    cases = read_toml(ROOT / "selftest/reports/cases.toml")["case"]
    folder = FOLDER / "cases"
    files = [folder / "reports" / f"{case['name']}.json" for case in cases]
    for tests in sorted({case["tests"] for case in cases}):
        same = [case for case in cases if case["tests"] == tests]
        sources = {case["name"]: changed(solution(case.get("base", "reference")), case["change"]) for case in same}
        seeds = max(case.get("seeds", 2) for case in same)
        if run_mutants(sources, folder, ["--tests", tests, "--seeds", str(seeds), "--audit"]) != 0:
            raise SystemExit(f"a case passes, or does not compile; see {folder / 'output.txt'}")
    facts = audit(files)
    print(facts.summary())
    found = [it for case, file in zip(cases, files) for it in faults(case, json.loads(file.read_bytes()))]
    if found or facts.false_facts:
        raise SystemExit("\n".join(found + [f"false   {fact}" for fact in facts.false_facts]))
