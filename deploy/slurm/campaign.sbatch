#!/usr/bin/env bash
# A campaign as a Slurm array: each task runs the shard that Slurm's variables name.
#
#   sbatch --array=0-7 --export=ALL,PICCOLO=/opt/piccolo/bin/piccolo,SEEDS=1..200000,OUT=/shared/night \
#       deploy/slurm/campaign.sbatch --nodes 5 --faults all
#   /opt/piccolo/bin/piccolo merge /shared/night/*.JOB.jsonl      # when all have ended
#
# JOB is the number that sbatch prints. It keeps a log of an earlier campaign from replacing a shard that never started.
# Further arguments go to `piccolo sim`. A task whose shard has a failing seed is marked FAILED.
#SBATCH --job-name=piccolo
#SBATCH --cpus-per-task=1
#SBATCH --output=/dev/null
set -euo pipefail

: "${PICCOLO:?set PICCOLO to the program to run}"
: "${OUT:?set OUT to a directory that all nodes see}"
mkdir -p "$OUT"
shard=$(printf '%04d' "$SLURM_ARRAY_TASK_ID")${SLURM_ARRAY_JOB_ID:+.$SLURM_ARRAY_JOB_ID}
exec "$PICCOLO" sim --seeds "${SEEDS:-1..100000}" --jobs "${SLURM_CPUS_PER_TASK:-1}" \
    --jsonl "$OUT/shard-$shard.jsonl" "$@" >"$OUT/shard-$shard.out" 2>"$OUT/shard-$shard.err"
