name: prepare
description: Prepares an Ubuntu runner for `cargo xtask`.
inputs:
  cache-key:
    description: Jobs with the same key share their built dependencies.
    required: true
runs:
  using: composite
  steps:
    # Ubuntu 24.04 forbids user namespaces. Chromium's sandbox and the grader's need them.
    - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
    # The lints are errors, and each new compiler has new ones.
    - run: rustup toolchain install 1.95.0 --profile default && rustup default 1.95.0
      shell: bash
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - uses: Swatinem/rust-cache@v2
      with:
        shared-key: ${{ inputs.cache-key }}
