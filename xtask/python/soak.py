"""Grades the correct solutions as a class, and lists each run that blames one of them."""

import json
import shutil
import subprocess
import sys
from typing import Any

from figures import publish
from solutions import OTHERS, ROOT, write_class

FOLDER = ROOT / "target/soak"


def names_for(tests: list[str]) -> list[str]:
    """The solutions that implement all parts that these arguments name."""
    parts = {test.partition("::")[0] for test in tests}
    if "5C" in parts or {"5R", "5R::changes"} & set(tests):
        return ["extended", "joint", "5C"]
    if parts & {"5B", "5R"}:
        return ["extended", "5B"]
    return ["extended", "5A", "5B"] if "5A" in parts else ["reference", *OTHERS]


def runs_of(grading: dict[str, Any]) -> list[dict[str, Any]]:
    return [run for part in grading["parts"] for test in part["tests"] for run in test["runs"]]


def complaints(run: dict[str, Any]) -> list[str]:
    verdicts = [] if run["verdict"] == "pass" else [run["text"].partition("\n")[0] or run["verdict"]]
    return verdicts + [f"warning: {note['symptom']}" for note in run["typed_notes"] if note["kind"] == "warning"]


def main() -> int:
    names = names_for(sys.argv[1:])
    shutil.rmtree(FOLDER, ignore_errors=True)
    write_class(names, FOLDER / "class")
    flags = ["--clock", "virtual", "--profile", "release", "--out", str(FOLDER / "results")]
    command = ["./grade.sh", str(FOLDER / "class"), *sys.argv[1:], *flags]
    code = subprocess.run(command, cwd=ROOT, check=False).returncode
    if code not in (0, 1, 2):  # Other exit codes are errors, not verdicts.
        return code

    run_count = blamed_count = 0
    for name in names:
        grading = json.loads((FOLDER / f"results/solution-{name}/grading.json").read_text(encoding="utf-8"))
        for run in runs_of(grading):
            run_count += 1
            if found := complaints(run):
                blamed_count += 1
                print(f"{name}: {'; '.join(found)}\n    {run['replay']}")
    publish(
        f"{len(names)} correct solutions, with `{' '.join(sys.argv[1:])}`",
        f"{run_count - blamed_count:,} of {run_count:,} runs passed without a warning",
    )
    return int(code != 0 or blamed_count != 0)


if __name__ == "__main__":
    sys.exit(main())
