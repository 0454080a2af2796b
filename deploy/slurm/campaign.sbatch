#!/usr/bin/env bash
# A campaign as a Slurm array: each task runs the shard that Slurm's variables name. Submit it in the directory of piccolo.toml:
#
#   sbatch --array=0-7 --export=ALL,PICCOLO=/shared/piccolo/bin/piccolo-run,SEEDS=1..2000,OUT=/shared/night campaign.sbatch
#   /shared/piccolo/bin/piccolo-run merge /shared/night/*.JOB.jsonl      # when all have ended
#   /shared/piccolo/bin/piccolo-run replay /shared/night/failures/seed-*/bundle.tar.zst
#
# JOB is the number that sbatch prints. It keeps a log of an earlier campaign from replacing a shard that never started.
# If piccolo.toml names images, first run `piccolo-run pull`, with a PICCOLO_IMAGE_CACHE that all nodes see.
# PICCOLO can be any program with the command `sim`, which gets the further arguments. A task whose shard has a failing seed is
# marked FAILED.
#SBATCH --job-name=piccolo
#SBATCH --cpus-per-task=1
#SBATCH --output=/dev/null
set -euo pipefail

: "${PICCOLO:?set PICCOLO to the program to run}"
: "${OUT:?set OUT to a directory that all nodes see}"
mkdir -p "$OUT"
export PICCOLO_OUT=${PICCOLO_OUT-$OUT/failures}
shard=$(printf '%04d' "$SLURM_ARRAY_TASK_ID")${SLURM_ARRAY_JOB_ID:+.$SLURM_ARRAY_JOB_ID}
exec "$PICCOLO" sim --seeds "${SEEDS:-1..100000}" --jobs "${SLURM_CPUS_PER_TASK:-1}" \
    --jsonl "$OUT/shard-$shard.jsonl" "$@" >"$OUT/shard-$shard.out" 2>"$OUT/shard-$shard.err"
