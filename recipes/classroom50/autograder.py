"""Grades the student's checkout for Classroom 50. The folder `lab` next to this file is a hand-out."""

import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

PARTS = ["2A"]
# With these exit codes, the grader has judged the submission.
JUDGED = {0, 1, 2, 5}
# The files for the runner, and their names among the grader's results.
OUTPUTS = {"result.json": "classroom50.json", "release-body.md": "report.md"}


def grade(checkout: Path, work: Path) -> int:
    """Grades in `work`, where cargo and rustup see none of the student's settings."""
    shutil.copytree(Path(__file__).resolve().parent / "lab", work / "lab")
    with tarfile.open(work / "submission.tar", "w") as archive:
        for sources in sorted(checkout.glob("*/src")):
            if not sources.parent.is_symlink():
                archive.add(sources, sources.relative_to(checkout))
    command = ["sh", "lab/grade.sh", "submission.tar", *PARTS, "--out", "graded"]
    return subprocess.run([*command, "--require-sandbox", "contained"], cwd=work, check=False).returncode


def main() -> int:
    checkout = Path.cwd()
    # The student may have committed files or links with these names.
    for name in OUTPUTS:
        (checkout / name).unlink(missing_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        status = grade(checkout, Path(folder))
        if status not in JUDGED:
            print(f"Not graded: the grader ended with exit code {status}.", file=sys.stderr)
            return 1
        for name, source in OUTPUTS.items():
            shutil.copyfile(Path(folder) / "graded" / "submission" / source, checkout / name)
    return 0


if __name__ == "__main__":
    sys.exit(main())
