# The jobs of `cargo xtask ci full` run on Linux x86-64, each with its steps of both tiers.
# The other platforms run the tests, with the newest compiler.
name: ci
on: [push, pull_request]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    strategy:
      fail-fast: false
      matrix:
        job: [lint, test, serve, grader, selftest, solutions, go, manual]
    name: ${{ matrix.job }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/prepare
        with:
          cache-key: ${{ matrix.job }}
      - run: .ci/run ${{ matrix.job }}
      - if: matrix.job == 'manual'
        uses: actions/upload-artifact@v6
        with:
          name: manual
          path: target/book/html

  platforms:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: linux-aarch64, runner: ubuntu-24.04-arm }
          - { name: macos-aarch64, runner: macos-latest }
          - { name: windows-x86_64, runner: windows-latest }
    name: ${{ matrix.name }}
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
      - run: rustup update stable
      - uses: Swatinem/rust-cache@v2
      # With CI=true, a test fails instead of skipping itself if it lacks an archiver or the sandbox.
      - if: runner.os == 'Linux'
        run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          sudo apt-get update
          sudo apt-get install -y 7zip default-jdk-headless libarchive-tools parallel unzip zip
      - run: cargo test --workspace
      - if: runner.os == 'Linux'
        run: cargo test -p raftlab --test it
