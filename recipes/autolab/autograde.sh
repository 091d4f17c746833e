#!/bin/sh
# Grades one hand-in for Autolab. autograde-Makefile has the settings, and the Dockerfile makes the lab.
lab=${LAB:-/opt/lab}
if [ -d "$lab/.rustup" ]; then
    export RUSTUP_HOME="$lab/.rustup" CARGO_HOME="$lab/.cargo-home" PATH="$lab/.cargo-home/bin:$PATH"
fi
export CARGO_NET_OFFLINE=true

work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
cp "$HANDIN" "$work/handin" || exit 1

# The secret and the sources decide the seeds. So changed code gets new ones, and a regrade the same.
# A job may have 100 processes and threads. One run under the real clock needs more.
# shellcheck disable=SC2086 # PARTS is a list
timeout --preserve-status --kill-after=10 "$TIME_LIMIT_S" sh "$lab/grade.sh" "$work/handin" $PARTS \
    --clock virtual --jobs 2 --secret "$lab/secret" --require-sandbox "$SANDBOX" \
    --out "$work/graded" >"$work/log" 2>&1
status=$?

case $status in
# After the time limit (130), the report has the points so far, and says that runs are missing.
0 | 1 | 2 | 5 | 130)
    # Autolab cuts the output at a megabyte. Another exit code than 0 would make `make` print a line.
    head -c 500000 "$work/graded/handin/report.md"
    echo
    cat "$work/graded/handin/autolab.json"
    ;;
*)
    tail -n 40 "$work/log"
    echo "Not graded: the grader ended with exit code $status. This says nothing about your code."
    exit 1
    ;;
esac
