name: prepare
description: Prepares an Ubuntu runner for `cargo xtask`.
inputs:
  cache-key:
    description: Jobs with the same key share their built dependencies.
    required: true
  toolchain:
    description: The version of Rust. The default is the oldest that the manifests allow. Each new compiler has new lints, which are errors.
    default: 1.100.1
runs:
  using: composite
  steps:
    # Ubuntu 24.04 forbids user namespaces. Chromium's sandbox and the grader's need them.
    - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
    - run: rustup toolchain install ${{ inputs.toolchain }} --profile default && rustup default ${{ inputs.toolchain }}
      shell: bash
    - uses: actions/setup-node@v6
      with:
        node-version-file: xtask/js/package.json
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - uses: Swatinem/rust-cache@v2
      with:
        shared-key: ${{ inputs.cache-key }}
