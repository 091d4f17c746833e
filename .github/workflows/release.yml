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
      matrix:
        # A program needs at least the glibc of the system that has built it, so these are old.
        runner: [ubuntu-22.04, ubuntu-22.04-arm, macos-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: rustup update stable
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

  draft:
    needs: archive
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
