"""The last step of .ci/prove: `write.py FOLDER VERSION` writes the tables, and judges the results."""

import sys
from pathlib import Path

import tables
import verdicts

ROOT = Path(__file__).parents[2]


def main(folder: str, version: str) -> int:
    try:
        proof = verdicts.read(Path(folder))
    except verdicts.Incomplete as why:
        print(f"the proof is not complete: {why}", file=sys.stderr)
        return 3
    sections = {"docs/figures.md": tables.figures(proof, version), "README.md": tables.headline(proof)}
    for name, section in sections.items():
        page = ROOT / name
        try:
            page.write_text(tables.with_section(page.read_text(encoding="utf-8"), section), encoding="utf-8")
        except (OSError, ValueError) as why:
            print(f"{name} cannot be written: {why}", file=sys.stderr)
            return 3
    print(sections["docs/figures.md"])
    mistakes = proof.mistakes()
    for mistake in mistakes:
        print(f"wrong   {mistake}")
    print("the proof has FAILED" if mistakes else "the proof holds")
    return 1 if mistakes else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
