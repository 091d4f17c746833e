#!/bin/sh
#SBATCH --array=1-8
#SBATCH --cpus-per-task=4
#SBATCH --time=02:00:00
#SBATCH --requeue
# Grades a class in 8 shares. `sbatch --array=3,7 grade.sbatch` repeats two of them.
# Cargo takes no locks on NFS, so the jobs must find everything built. First run this once, in this folder:
#     tar czf first.tar.gz raft/src && ./grade.sh first.tar.gz 2A --profile release --clock virtual --out results-first
# All shares need the same secret:
#     head -c 32 /dev/urandom > secret-2A
cd "$SLURM_SUBMIT_DIR" || exit 1
./grade.sh submissions/ 2A --secret secret-2A \
    --shard "$SLURM_ARRAY_TASK_ID/8" --out "share-$SLURM_ARRAY_TASK_ID"
status=$?
# Failed runs, an empty share and code that does not compile are no failure of the job.
case $status in 0 | 1 | 4 | 5) exit 0 ;; *) exit $status ;; esac
