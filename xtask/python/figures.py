"""Hands a figure to `cargo xtask`, which publishes it with a release."""

import json
import os


def publish(what: str, measured: str) -> None:
    print(f"{what}: {measured}")
    if file := os.environ.get("XTASK_FIGURES"):
        with open(file, "a", encoding="utf-8") as output:
            print(json.dumps({"what": what, "measured": measured}), file=output)
