# Builds the archives for a tag, and attaches them to a draft release. It has not run on GitHub yet.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  archive:
    strategy:
      fail-fast: false
      matrix:
        # A program needs the glibc of the system that has built it. AlmaLinux 8 has 2.28.
        include:
          - { runner: ubuntu-latest, container: "almalinux:8" }
          - { runner: ubuntu-24.04-arm, container: "almalinux:8" }
          - { runner: macos-latest }
          - { runner: macos-15-intel }
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    steps:
      - if: matrix.container
        run: |
          dnf install -y gcc git-core
          curl https://sh.rustup.rs -sSf | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >>"$GITHUB_PATH"
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      - run: cargo xtask archive
      - name: Test the archive with only Go on the PATH
        run: |
          tar xzf target/raftlab-"${GITHUB_REF_NAME#v}"-*.tar.gz -C "$RUNNER_TEMP" --strip-components=1
          cp -r framework/go/tests/fixtures/src "$RUNNER_TEMP/course"
          cd "$RUNNER_TEMP"
          env -i HOME="$RUNNER_TEMP" PATH="$(go env GOROOT)/bin" ./raftlab go course 2A 3A::basic
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.runner }}
          path: target/raftlab-*.tar.gz

  # A platform that fails does not hold back the archives of the others.
  draft:
    needs: archive
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." raftlab-*.tar.gz
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
