#!/bin/sh
# Grades one hand-in for Autolab. autograde-Makefile has the settings, and the Dockerfile makes the lab.
lab=${LAB:-/opt/lab}
if [ -d "$lab/.rustup" ]; then
    export RUSTUP_HOME="$lab/.rustup" CARGO_HOME="$lab/.cargo-home" PATH="$lab/.cargo-home/bin:$PATH"
fi
export CARGO_NET_OFFLINE=true

work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
# The name decides the seeds. So each new hand-in gets new ones, and a regrade gets the same again.
name=handin-$(sha256sum <"$HANDIN" | cut -c 1-12)
cp "$HANDIN" "$work/$name" || exit 1

# A job may have 100 processes and threads. One run under the real clock needs more.
# shellcheck disable=SC2086 # PARTS is a list
timeout --preserve-status --kill-after=10 "$TIME_LIMIT_S" sh "$lab/grade.sh" "$work/$name" $PARTS \
    --clock virtual --jobs 2 --secret "$lab/secret" --require-sandbox "$SANDBOX" \
    --out "$work/graded" >"$work/log" 2>&1
status=$?

case $status in
# After the time limit (130), the report has the points so far, and says that runs are missing.
0 | 1 | 2 | 5 | 130)
    # Autolab cuts the output at a megabyte. Another exit code than 0 would make `make` print a line.
    head -c 500000 "$work/graded/$name/report.md"
    echo
    cat "$work/graded/$name/autolab.json"
    ;;
*)
    tail -n 40 "$work/log"
    echo "Not graded: the grader ended with exit code $status. This says nothing about your code."
    exit 1
    ;;
esac
