# shellcheck shell=sh disable=SC2034
# The settings of the assignment. setup.sh and run_autograder read them.

# The parts that are due. Those that you name in `./grade.sh gradescope` replace them.
PARTS="2A"

# `both` also runs tests under the real clock, and needs a container with two cores.
CLOCK=virtual

# With `only-watched`, a submission can do all that root can do, such as writing its own score.
SANDBOX=contained

# Keep this below the assignment's "Autograder Timeout", which is ten minutes unless you change it.
TIME_LIMIT_S=540
