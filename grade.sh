#!/bin/sh
# Grades the working tree or submissions. It builds the grader and runs it. See `./grade.sh --help`.
# In a checkout with CRLF, this value is a CR. The shell cannot read further then, so it gets a clean copy.
ending=
[ -z "$ending" ] || exec sh -c "$(tr -d '\r' <"$0")" "$0" "$@" # this comment takes the CR
root=$(cd "$(dirname "$0")" && pwd) || exit 120

# Help needs no build: its texts are in files, and a test compares them with the grader's own.
help=$root/framework/grader/help
[ "$# $1" != "1 -h" ] || [ -e "$root/handout/workspace.toml" ] || exec cat "$help/student.txt"
case "$# $1 $2" in
"1 --help "* | "1 -h "*) exec cat "$help/grade.txt" ;;
"2 "*" --help" | "2 "*" -h") [ -f "$help/$1.txt" ] && exec cat "$help/$1.txt" ;;
esac

if ! command -v cargo >/dev/null 2>&1; then
    cat >&2 <<'END'
error[toolchain]: cargo is not installed, or not on the PATH
run     curl https://sh.rustup.rs -sSf | sh        or see https://rustup.rs
means   no test was run; exit code 120
END
    exit 120
fi

# The project's own settings only define `cargo xtask`, so a hand-out may lie below them.
has_only_alias() {
    LC_ALL=C grep -qvE '^(#.*|\[alias]|xtask = "[a-z -]*")?$' "$1"
    [ $? = 1 ]
}

# Cargo and rustup obey settings in the folder where they start, and in all folders above it. The
# caller's folder may be a student's, so cargo starts in the lab's, which must not lie below such settings.
here=$(pwd -P) above=$(cd "$root/.." && pwd -P)
while [ "$here" != / ] && [ "${above#"$here"/}" != "$above" -o "$above" = "$here" ]; do
    for file in .cargo/config .cargo/config.toml rust-toolchain rust-toolchain.toml; do
        [ -e "$above/$file" ] || continue
        [ "$above" -ef "$HOME" ] || [ "$above/.cargo" -ef "${CARGO_HOME:-}" ] && continue
        [ $file = .cargo/config.toml ] && has_only_alias "$above/$file" && continue
        # Settings that the lab has itself, or gives to its hand-outs, are safe.
        cmp -s "$above/$file" "$root/$file" || cmp -s "$above/$file" "$root/handout/$file" && continue
        cat >&2 <<END
error[usage]: the lab is inside this folder, and cargo would obey $above/$file
run     the same command in the lab's own folder if that file is yours; otherwise move the lab out
means   nothing was built or run; exit code 3
END
        exit 3
    done
    above=$(dirname "$above")
done
case "${CARGO_TARGET_DIR:-/}" in /*) ;; *) export CARGO_TARGET_DIR="$here/$CARGO_TARGET_DIR" ;; esac
case "${CARGO_HOME:-/}" in /*) ;; *) export CARGO_HOME="$here/$CARGO_HOME" ;; esac
export LAB_WORKSPACE="$root"

# Builds the package $1, and asks cargo where its program is.
build() {
    program=$(cd "$root" && cargo build $quiet -p "$1" --message-format json-render-diagnostics |
        sed -n -E 's/.*"executable":"(([^"\\]|\\.)*)".*/\1/p' | sed 's/\\\(.\)/\1/g')
    [ -x "$program" ] || { refuse_old_rust; false; }
}

refuse_old_rust() {
    needed=$(sed -n 's/^rust-version = "1\.\([0-9]*\).*/\1/p' "$root/Cargo.toml")
    found=$(cd "$root" && rustc --version | sed -n 's/^rustc 1\.\([0-9]*\).*/\1/p')
    [ "${found:-0}" -gt 0 ] && [ "$found" -lt "${needed:-0}" ] || return
    cat >&2 <<END
error[toolchain]: the lab needs Rust 1.$needed or later, and this is 1.$found
run     rustup update
means   nothing was run, and this says nothing about your code; exit code 120
END
    exit 120
}

# The user's settings may name another target than this machine. $2 names the package $1 for the user.
build_for_this_machine() {
    CARGO_BUILD_TARGET=$(cd "$root" && rustc --print host-tuple) && export CARGO_BUILD_TARGET || return 1
    echo "build   $2 again, for $CARGO_BUILD_TARGET" >&2
    build "$1"
}

# The framework compiles for cargo's target, and the students' crates do not.
is_service_broken() {
    (cd "$root" && cargo build -p labapi && ! cargo build -p kvraft) >/dev/null 2>&1
}

# `serve` and `cluster` are a program of their own, which contains the working tree's service.
# With `--out`, the first word is a folder of submissions, whatever its name.
is_serve=
case $1 in serve | cluster) is_serve=yes ;; esac
for word; do case $word in --out | --out=*) is_serve= ;; esac; done
if [ -n "$is_serve" ]; then
    quiet=--quiet
    if [ ! -e "$root/target/.serve-built" ]; then
        echo "build   the program for real servers, once: a minute or two" >&2
        quiet=
    fi
    if ! build lab-serve && { is_service_broken || ! build_for_this_machine lab-serve "the server"; }; then
        if ! (cd "$root" && cargo tree --offline -p lab-serve -e no-dev >/dev/null 2>&1); then
            cat >&2 <<'END'
error[toolchain]: cargo cannot get the crates for real servers; see its messages above
run     the same command with a network: the first build downloads them
means   no server was started, and this says nothing about your code; exit code 120
END
            exit 120
        fi
        cat >&2 <<'END'
error[build]: the server does not build; see cargo's messages above
run     cargo build -p lab-serve
means   no server was started; exit code 5
END
        exit 5
    fi
    { mkdir -p "$root/target" && true >"$root/target/.serve-built"; } 2>/dev/null
    exec "$program" "$@"
fi

# An installed grader with exactly these sources saves the build. A `raftlab` that only calls this script
# must not be asked again.
installed=$(command -v raftlab)
case "$1 $installed" in
"--has-sources-of "*) echo no && exit ;;
"$1 /"*) [ "$("$installed" --has-sources-of "$root" 2>/dev/null </dev/null)" = yes ] && exec "$installed" "$@" ;;
esac

# Cargo shows its progress only the first time. After that, there is nothing to build.
quiet=--quiet
if [ ! -e "$root/target/.grader-built" ]; then
    echo "build   the grader, once: about a minute" >&2
    quiet=
fi

if ! build raftlab && ! build_for_this_machine raftlab "the grader"; then
    cat >&2 <<'END'
error[grader]: the grader itself does not build; see cargo's messages above
run     cargo build -p raftlab
means   no test was run, and this says nothing about the code under test; exit code 120
END
    exit 120
fi
{ mkdir -p "$root/target" && true >"$root/target/.grader-built"; } 2>/dev/null

exec "$program" "$@"
