# The long checks. They change no published figure, and no benchmark runs here: a shared runner is too noisy.
name: scheduled
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  validate:
    strategy:
      fail-fast: false
      matrix:
        shard: [1/4, 2/4, 3/4, 4/4]
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/prepare
        with:
          cache-key: validate
      - run: cargo xtask validate --fresh ${{ matrix.shard }}

  # Students have the newest cargo, whose own lints may warn about a hand-out.
  newest-cargo:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/prepare
        with:
          cache-key: newest-cargo
          toolchain: stable
      - run: .ci/run solutions::cargo

  long:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { steps: term, tools: ci }
          - { steps: install, tools: ci }
          - { steps: nightly, tools: nightly }
          - { steps: grader, tools: ci }
          - { steps: pictures, tools: ci }
          - { steps: correct, tools: ci }
          - { steps: other-rafts, tools: ci }
          - { steps: mutants, tools: ci }
          - { steps: generated, tools: mutants }
          - { steps: lab5, tools: ci }
          - { steps: serve, tools: ci }
    name: ${{ matrix.steps }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
        with:
          cache-key: long
          toolchain: stable
      - run: cargo xtask setup ${{ matrix.tools }}
      - run: cargo xtask release ${{ matrix.steps }}
