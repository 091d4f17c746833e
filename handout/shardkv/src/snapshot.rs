//! Snapshots (part 4B). Rule M9.

// As in part 3B. A snapshot also has the configuration and the open moves, and it replaces all state.
