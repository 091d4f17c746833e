# The compiler and the system on which the lab is tested.
FROM rust:1.100.1-bookworm
RUN rustup component add clippy rust-src rustfmt \
    && useradd --create-home --shell /bin/bash student
