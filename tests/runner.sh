#!/bin/sh
# Cargo starts each test binary through this script, as `.cargo/config.toml` tells it to. It keeps the
# battery's flags away from the unit tests, so that `cargo test -- --seed 7` can run both.
#
# $0 is `in-crate` if cargo was started in the folder of a student's crate. $1 is the binary.

# Runs the command in "$@" without the battery's flags, and notes whether it had any.
without_battery_flags() {
    is_value=
    for word; do
        shift
        if [ -n "$is_value" ]; then
            is_value=
            continue
        fi
        case $word in
        --clock | --seed | --trials | --fail-on | --rule) has_battery_flags=yes is_value=yes ;;
        --clock=* | --seed=* | --trials=* | --fail-on=* | --rule=*) has_battery_flags=yes ;;
        --in-process | --failed | --fail-fast) has_battery_flags=yes ;;
        *) set -- "$@" "$word" ;;
        esac
    done
    "$@"
}

# A student's test may have a harness of its own. Only Rust's has this word, in its help.
has_standard_harness() {
    LC_ALL=C grep -q RUST_TEST_SHUFFLE "$program"
}

has_selected_tests() {
    without_battery_flags "$program" --list "$@" 2>/dev/null | grep -q ': test$'
}

# Rustdoc rejects the battery's flags too, and cargo starts it without a runner. So the manifest leaves
# the doc tests to this script. As in cargo, the name of a test leaves them out.
needs_doc_tests() {
    case ${1:--} in -*) ;; *) return 1 ;; esac
    grep -q '^doctest = false.*runner\.sh' Cargo.toml || return 1
    # This saves a call of rustdoc: a doc test is indented, or in a block that is not `text`.
    find src -name '*.rs' -exec cat {} + |
        awk '/```|~~~/ && ++fences % 2 && !/text/ || /\/\/[\/!]     / { found = 1 } END { exit !found }'
}

run_battery() {
    cd .. && exec "$CARGO" test --package lab-tests --test battery -- "$@"
}

# The unit tests of a library lead to further tests, but not in a list, or under nextest.
leads_to_further_tests() {
    case " $* " in *" --list "*) return 1 ;; esac
    case ${program##*/} in "$CARGO_PKG_NAME"-*) [ -z "$NEXTEST" ] ;; *) return 1 ;; esac
}

program=$1
shift
has_battery_flags=
case ${program##*/} in
battery-*) exec "$program" "$@" ;;
# Cargo builds this for any filter, but a hand-out has no unit tests of the battery.
lab_tests-*) exit ;;
# Rustdoc sets this only without a runner. With it, each doc test gets a process of its own.
rust_out) export RUSTDOC_DOCTEST_BIN_PATH="$program" ;;
esac
has_standard_harness || exec "$program" "$@"
leads_to_further_tests "$@" || without_battery_flags exec "$program" "$@"

if [ "$0" = in-crate ] && ! has_selected_tests "$@"; then
    needs_battery=yes
else
    without_battery_flags "$program" "$@" || exit
    needs_battery=$has_battery_flags
fi
if needs_doc_tests "$@"; then
    without_battery_flags "$CARGO" test --doc --package "$CARGO_PKG_NAME" -- "$@" || exit
fi
if [ "$0" = in-crate ] && [ -n "$needs_battery" ]; then
    run_battery "$@"
fi
