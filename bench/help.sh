# shellcheck shell=bash
# The help of `./dev bench`. It builds and installs nothing.

bench_usage() {
    cat <<'TEXT'
usage: ./dev bench COMMAND [PART] [OPTION...]

  micro    CPU time and memory of single operations of the framework and the simulator
  speed    CPU time of 'piccolo run', compared with Linux or with another release
  bugs     how soon known bugs are found, and how well they are shrunk and explained
  store    the store, compared with etcd and Redis
  linux    whether the simulated TCP and disk behave like those of Linux (root)

'./dev bench COMMAND --help' lists the parts of a command. The results are in
docs/results/benchmarks.md.
TEXT
}

bench_micro_usage() {
    cat <<TEXT
usage: ./dev bench micro [PART | NAME...] [OPTION...]

  service      CPU time of RPC, HTTP on the bridge and simulated TLS; --turns COUNT, --release BIN
  replication  writes and seeds per second of the replication library, and large snapshots
  limits       memory of unread streams and of snapshots, and the cost of faults in large worlds
  memory       memory of a world, and whether it grows; --seeds COUNT, --json FILE

Without a part, it runs all microbenchmarks, or those whose names contain a NAME. They take
--json FILE and the options of Google Benchmark. Their names are:

$(bench_names | fmt -w 92 | sed 's/^/    /')

Example: ./dev bench micro echo/1000 seeds
TEXT
}

bench_speed_usage() {
    cat <<'TEXT'
usage: ./dev bench speed PART [OPTION...]

  compare BIN [WORKLOAD...]
             CPU time of campaigns, shrinking and regression tests, compared with the release whose
             programs are in the directory BIN
  posix      CPU time of etcd and Redis in the simulator and on Linux
  servers    the same for PostgreSQL and RabbitMQ, and the cost of preemptions; run
             './dev test-long programs' first
  images     cost of importing an image, and of seeds that use it

'./dev bench speed PART --help' has the options of a part.

Example: ./dev bench speed compare ~/piccolo-0.4.0/bin redis --only first
TEXT
}

bench_bugs_usage() {
    cat <<'TEXT'
usage: ./dev bench bugs PART [CASE...] [OPTION...]

  blind           CPU time until default faults find each bug in an unchanged program
  planted         CPU time until the store's campaign finds each planted bug
  replicated      the same for bugs in replicated state machines, and in their library
  races           seeds and CPU time until 'piccolo stress' finds each concurrency bug
  zoo             seeds until each bug of the zoo is found, by task order and swarm testing;
                  --policies ORDER,..., --bases SEARCHES, --most SEEDS
  detection       CPU time until a default campaign finds each bug of the zoo and the node;
                  --bases SEARCHES, --most SEEDS, --nodes COUNT, --duration TIME, --steady
  shrink          how small each failure of the zoo becomes, and how long shrinking takes;
                  --jobs COUNT, --seconds SECONDS, --repros DIR
  explanations    how many explanations of known bugs name the cause and blame nothing else
  edits           how many repro files still fail after edits that fix nothing

By default, a part runs all its cases. './dev bench bugs PART --help' has its options.

Example: ./dev bench bugs blind pay --seconds 20
TEXT
}

bench_store_usage() {
    bench_script_usage bench/store/measure
    cat <<'TEXT'

parts (default: all):
  rates          requests per second, latency and CPU time, compared with etcd and Redis
  memory         memory with many keys, and the longest pause during snapshots
  keys           memory for each kind of key, compared with Redis
  expiry         the longest pause while keys expire
  neighbours     latency of a modest client beside misbehaving ones
  large          how long large requests block a member
  collections    CPU time of hashes and sorted sets, compared with Redis

Example: ./dev bench store rates --seconds 1
TEXT
}

bench_linux_usage() {
    cat <<'TEXT'
usage: ./dev bench linux PART [OPTION...]

  fidelity    compare the simulated TCP with that of this machine's kernel; a further word selects
              measurements by name
  crashes     compare the simulated disk with ext4 and XFS after power losses, and add new states to
              tests/storage/recorded_states.tsv; --seed SEED, --workload NAME, --power-losses COUNT

Both need root, and take minutes.
TEXT
}

bench_script_usage() {
    if command -v python3 >/dev/null; then python3 -B "$1" --help; else echo "Install python3 to see the options."; fi
}

# bench_part_usage COMMAND PART: a script prints its own options. Those of a compiled part are in the help of its command.
bench_part_usage() {
    local script=bench/$2/measure
    case $2 in
        posix) script=bench/posix/ratios ;;
        replicated) script=bench/planted/replicated ;;
        servers) script=bench/posix/servers ;;
    esac
    if [[ -f $script ]]; then bench_script_usage "$script"; else "bench_$1_usage"; fi
}
