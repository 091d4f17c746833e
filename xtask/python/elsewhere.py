"""Measures whether the first cause in a report leads to the bug, in solutions other than the reference."""

import json
import random
import re
import subprocess
import tempfile
import zlib
from collections.abc import Iterator
from difflib import SequenceMatcher, unified_diff
from itertools import islice
from pathlib import Path
from typing import Any

from figures import publish
from gradings import Case, Failure, grade, named_rules
from solutions import OTHERS, ROOT, Bug, crate_of, read_bugs, read_toml, solution, write

# The number of bugs of each kind: written ones, and those that `cargo mutants` generates.
COUNT = 30
# The set `tuning` was used to develop the diagnosis. No generated bug is in both sets.
SETS = ["tuning", "held-out"]
LABELS = Path("selftest/reports/labels.toml")
FUNCTION = re.compile(r"^( *)(?:pub\S* )?(?:const )?fn \w+")


def list_generated(name: str) -> list[Bug]:
    """All mutants that `cargo mutants` makes of a solution."""
    sources = solution(name)
    crates = sorted({crate_of(file) for file in sources})
    manifests = {f"{it}/Cargo.toml": f'[package]\nname = "{it}"\nedition = "2024"\n' for it in crates}
    manifests["Cargo.toml"] = f'[workspace]\nresolver = "3"\nmembers = {json.dumps(crates)}\n'
    with tempfile.TemporaryDirectory() as folder:
        write(sources | manifests, Path(folder))
        listed = subprocess.check_output(["cargo", "mutants", "--list", "--json", "--workspace"], cwd=folder)
    labels = read_toml(ROOT / LABELS)
    bugs = []
    for mutant in json.loads(listed):
        # Hash the name from `cargo mutants`, which has spaces and slashes.
        short = f"{name}-{zlib.crc32(mutant['name'].encode()):08x}"
        bugs.append(Bug(short, name, labels.get(short, []), [replacement(mutant, sources[mutant["file"]])]))
    return bugs


def replacement(mutant: dict[str, Any], text: str) -> dict[str, str]:
    lines = text.splitlines(keepends=True)
    start, end = (
        len("".join(lines[: position["line"] - 1])) + position["column"] - 1
        for position in (mutant["span"]["start"], mutant["span"]["end"])
    )
    return {"file": mutant["file"], "find": text, "replace": text[:start] + mutant["replacement"] + text[end:]}


def function_around(lines: list[str], at: int) -> range:
    """The line indexes of the function that contains line `at`, or only `at` if there is none.

    The code must be formatted, because the closing brace is found by its indentation.
    """
    for first in range(at, -1, -1):
        if head := FUNCTION.match(lines[first]):
            ends = (it for it in range(first, len(lines)) if lines[it] == head[1] + "}")
            if at <= (last := next(ends, first)):
                return range(first, last + 1)
    return range(at, at + 1)


def changed_functions(case: Case) -> set[str]:
    """Each line of each changed function, as `file:line`."""
    [bug] = case.bugs
    before = solution(bug.solution)
    after = case.sources()
    places: set[str] = set()
    for file in {change["file"] for change in bug.changes}:
        lines = after[file].splitlines()
        for kind, _, _, first, _ in SequenceMatcher(None, before[file].splitlines(), lines).get_opcodes():
            if kind != "equal":
                places.update(f"{file}:{at + 1}" for at in function_around(lines, min(first, len(lines) - 1)))
    return places


def shown_lines(failure: Failure) -> set[str]:
    return {fact["source"] for fact in failure["facts"] + failure.get("trail", []) if "source" in fact}


def caught(bugs: Iterator[Bug]) -> list[tuple[Case, Failure]]:
    """The first COUNT bugs that compile and lose points, each with the failure of its first cause."""
    found: list[tuple[Case, Failure]] = []
    while cases := [Case([it], it.crates) for it in islice(bugs, COUNT - len(found))]:
        grade(cases)
        for case in cases:
            if (report := case.report()) and report["causes"]:
                found.append((case, report["causes"][0]["example"]))
    return found


def draw(name: str, seed: int) -> dict[str, list[Bug]]:
    generated = [bug for other in OTHERS for bug in list_generated(other)]
    kinds = {
        "written": read_bugs(ROOT / f"selftest/reports/{name}.toml"),
        "generated": generated[SETS.index(name) :: len(SETS)],
    }
    for bugs in kinds.values():
        random.Random(seed).shuffle(bugs)
    return kinds


def diff(case: Case) -> str:
    [bug] = case.bugs
    before = solution(bug.solution)
    after = case.sources()
    return "".join(
        line
        for file in before
        for line in unified_diff(before[file].splitlines(keepends=True), after[file].splitlines(keepends=True), file, file)
    )


def require_labels(cases: list[Case], labels: dict[str, list[str]]) -> None:
    """Exits if a bug has no label with its rules, because the bug would then count against its
    report.

    Any edit of a solution can change which bugs are drawn.
    """
    if missing := [case for case in cases if case.name not in labels]:
        changes = "\n".join(f"{case.name}\n{diff(case)}" for case in missing)
        raise SystemExit(f"{changes}\nadd the rules of these bugs to {LABELS}; the same command continues")


def measure(name: str, seed: int) -> None:
    for kind, bugs in draw(name, seed).items():
        cases = caught(iter(bugs))
        if (name, kind) == ("held-out", "generated"):
            require_labels([case for case, _ in cases], read_toml(ROOT / LABELS))
        by_rule = {case.name for case, failure in cases if named_rules(failure) & set(case.bugs[0].rules)}
        by_line = {case.name for case, failure in cases if shown_lines(failure) & changed_functions(case)}
        missed = [case.name for case, _ in cases if case.name not in by_rule | by_line]
        publish(f"{kind} bugs whose report leads to the bug", f"{len(cases) - len(missed)} of {len(cases)}")
        publish(f"{kind} bugs whose report cites the faulty function", f"{len(by_line)} of {len(cases)}")
        print(f"    it names the rule of {len(by_rule)}")
        print(f"    not {' '.join(missed)}")
