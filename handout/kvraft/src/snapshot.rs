//! Snapshots (part 3B). Rules K3, K8.

// When the saved Raft state (`Persister::raft_state_bytes`) has reached `snapshot_above` bytes, the
// apply loop encodes its state and passes it to `Raft::snapshot`. The state is replaced by a
// snapshot that arrives on the apply channel, and after a restart by the saved one.
