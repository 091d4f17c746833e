"""The command line of cargo xtask reports."""

import argparse

import cases
import elsewhere
import habits
import several


def main() -> None:
    parser = argparse.ArgumentParser(prog="cargo xtask reports", description="docs/mutants.md has the method.")
    parser.add_argument("what", choices=["cases", "several", "habits", *elsewhere.SETS])
    parser.add_argument("--seed", type=int, default=1, help="draws the bugs")
    options = parser.parse_args()
    if options.what == "cases":
        cases.check()
    elif options.what == "several":
        several.measure(options.seed)
    elif options.what == "habits":
        habits.measure()
    else:
        elsewhere.measure(options.what, options.seed)


if __name__ == "__main__":
    main()
