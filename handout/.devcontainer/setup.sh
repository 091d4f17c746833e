#!/bin/sh
# Builds the framework and the grader, so that the first test only compiles your own changes.
set -eu
cd "$(dirname "$0")/.."

sh grade.sh --version
cargo build --package lab-tests
cargo check --package lab-tests

# Unfinished code must not keep the container from starting.
cargo test --no-run || echo "The lab is built, but your own code does not compile yet." >&2
