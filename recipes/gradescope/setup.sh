#!/bin/sh
# Gradescope runs this once, when it builds the image. It installs Rust, builds the framework, and
# grades the reference solution as a submission. If that does not work, the build of the image fails.
set -eu
cd "${AUTOGRADER:-/autograder}/source"
# shellcheck source=recipes/gradescope/settings.sh
. ./settings.sh

PATH="$PATH:$HOME/.cargo/bin"
command -v cc >/dev/null || { apt-get update && apt-get install -y gcc; }
if ! command -v cargo >/dev/null; then
    apt-get update && apt-get install -y ca-certificates curl
    curl --proto '=https' -sSf https://sh.rustup.rs | sh -s -- -y --profile minimal
fi

(umask 077 && head -c 32 /dev/urandom >secret)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/reference"
tar cf - -- */src | tar xf - -C "$work/reference"
case " $PARTS" in
*" 5"*) cp -R selftest/extended/raft "$work/reference" ;; # Lab 5 has its own reference.
esac
tar cf "$work/reference.tar" -C "$work/reference" .
status=0
# shellcheck disable=SC2086 # PARTS is a list
sh ./grade.sh "$work/reference.tar" $PARTS --clock virtual --runs 1 --out "$work/graded" \
    --require-sandbox "$SANDBOX" || status=$?

case $status in
0) echo "setup: the reference solution has passed" ;;
122)
    cat >&2 <<'END'
setup: this container cannot isolate submissions; the message above says why.
Download the submissions and grade them on a Linux machine of your own, or accept the risk and set
SANDBOX=only-watched in settings.sh.
END
    ;;
*) echo "setup: the reference solution has not passed; the grader's exit code is $status" >&2 ;;
esac
exit $status
