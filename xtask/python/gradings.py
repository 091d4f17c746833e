"""Grades solutions with bugs, through the quick builds of `./grade.sh mutants`."""

import json
import subprocess
import tempfile
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from solutions import ROOT, Bug, Sources, changed, solution, write

FOLDER = ROOT / "target/reports"
# The tests of the lab of each crate. Not all solutions have the challenges of 4C.
TESTS = {
    "kvsrv": "1A::,1B::,1X::,1R::",
    "raft": "2A::,2B::,2C::,2D::,2X::,2R::",
    "kvraft": "3A::,3B::,3X::,3R::",
    "shardctrler": "4A::,4X::stale_query,4X::overwritten_change,4X::admin_pauses,4R::controller,4R::wide_controller",
    "shardkv": "4B::,4X::,4R::",
}

# The contents of a file of `--reports`, which docs/formats.md describes, and a failure in it.
Report = dict[str, Any]
Failure = dict[str, Any]


@dataclass(frozen=True)
class Case:
    """Bugs in one solution, and the crates whose tests run."""

    bugs: list[Bug]
    crates: set[str]

    @property
    def name(self) -> str:
        return "+".join(it.name for it in self.bugs)

    @property
    def scope(self) -> str:
        return "+".join(sorted(self.crates))

    def sources(self) -> Sources:
        changes = [change for bug in self.bugs for change in bug.changes]
        return changed(solution(self.bugs[0].solution), changes)

    def report(self) -> Report | None:
        """The report that `grade` wrote, or `None` if the code does not compile."""
        file = FOLDER / self.scope / "reports" / f"{self.name}.json"
        return json.loads(file.read_text(encoding="utf-8")) if file.exists() else None


def grade(cases: list[Case], effort: tuple[str, ...] = ("--trials", "5")) -> None:
    """Runs each test, by default with one seed. A result is kept until the framework or the case changes."""
    by_scope = defaultdict(list)
    for case in cases:
        by_scope[case.scope].append(case)
    for scope, same in by_scope.items():
        tests = ",".join(TESTS[crate] for crate in scope.split("+"))
        flags = ["--tests", tests, *effort, "--resume", str(FOLDER / scope / "rows")]
        run_mutants({case.name: case.sources() for case in same}, FOLDER / scope, flags)


def run_mutants(mutants: dict[str, Sources], folder: Path, flags: list[str]) -> int:
    """Grades the mutants, and writes their reports below `folder`.

    Returns 1 if a mutant passes all tests, 5 if one does not compile, and otherwise 0.
    """
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as parent, open(folder / "output.txt", "w", encoding="utf-8") as output:
        for name, sources in mutants.items():
            write(sources, Path(parent) / name)
        command = ["./grade.sh", "mutants", "--sources", parent, "--until", "over", "--reports", str(folder / "reports")]
        code = subprocess.run(command + flags, cwd=ROOT, stdout=output, check=False).returncode
    if code not in (0, 1, 5):
        raise SystemExit(f"./grade.sh mutants ended with code {code}; the same command continues")
    return code


def named_rules(failure: Failure) -> set[str]:
    """The rules that a failure names in its first line and as its first guess."""
    return {rule["id"] for rule in [failure["broken"], *failure["guesses"][:1]] if rule}
