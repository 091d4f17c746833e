# Tango's image, with Rust and the built framework. Build it in a hand-out:
#   docker build -t raftlab -f Dockerfile HAND-OUT
FROM autograding_image
RUN apt-get update && apt-get install -y ca-certificates curl gcc make
COPY --chown=autograde . /opt/lab
WORKDIR /opt/lab

# Tango runs each job as this user.
USER autograde
ENV RUSTUP_HOME=/opt/lab/.rustup CARGO_HOME=/opt/lab/.cargo-home PATH=/opt/lab/.cargo-home/bin:$PATH
RUN curl --proto '=https' -sSf https://sh.rustup.rs | sh -s -- -y --profile minimal --no-modify-path
RUN umask 077 && head -c 32 /dev/urandom >secret
# This builds the grader and the framework. The skeletons fail their test, which is exit code 1.
RUN tar cf /tmp/skeletons.tar raft/src; \
    sh grade.sh /tmp/skeletons.tar 2A::initial_election --clock virtual --out /tmp/graded; [ $? = 1 ]

USER root
WORKDIR /home
