# shellcheck shell=bash
# `./dev run`: the first uses of Piccolo, each with a check of what it shows. `dev` reads this file, and provides `build_product`,
# `need_server` and `die`. The parts run in build/demo.

declare -A node_pids=() node_logs=()
log_timeout=60 # seconds until an expected line of a node counts as missing

heading() { printf '\n==== %s\n' "$*"; }

# show EXIT_CODE COMMAND...: prints a command and runs it. It must end with that code.
show() {
    local status=0
    printf '\n$ %s\n' "${*:2}"
    "${@:2}" || status=$?
    ((status == $1)) || die "'${*:2}' ended with exit code $status instead of $1 (see above)"
}

# Prints the first port from 19919 on that is free, and whose successor is free, too.
free_port_pair() {
    python3 - <<'PYTHON' || die "found no two free ports on 127.0.0.1 from 19919 to 20919"
import socket
for port in range(19919, 20919):
    try:
        with socket.create_server(("127.0.0.1", port)), socket.create_server(("127.0.0.1", port + 1)):
            print(port)
            break
    except OSError:
        continue
else:
    raise SystemExit(1)
PYTHON
}

# start_node NAME PORT: starts a node from config.toml, which must bind that port.
start_node() {
    local log
    printf '\n$ piccolo node &    # %s\n' "$1"
    rm -f "$1.pipe"
    mkfifo "$1.pipe"
    piccolo node 2>"$1.pipe" &
    node_pids[$1]=$!
    exec {log}<"$1.pipe"
    node_logs[$1]=$log
    rm "$1.pipe"
    await_line "$1" "Server bound on"
    [[ $awaited == *":$2" ]] || die "another program has just taken the port $2: run ./dev run again"
}

# await_line NAME TEXT: reads the node's log until a line has the text. Prints that line, and keeps it in `awaited`.
await_line() {
    while IFS= read -r -t "$log_timeout" -u "${node_logs[$1]}" awaited; do
        echo "$awaited" >>"$1.log"
        [[ $awaited == *"$2"* ]] || continue
        printf '%s | %s\n' "$1" "$awaited"
        return
    done
    die "node $1 did not log '$2': see build/demo/$1.log"
}

# kill_nodes NAME...
kill_nodes() {
    local name
    for name in "$@"; do
        { kill -9 "${node_pids[$name]}" && wait "${node_pids[$name]}"; } 2>/dev/null || true
        unset "node_pids[$name]"
    done
}

# run_real_nodes CONFIG_FILE: leaves a copy of the file, with free ports, as config.toml.
run_real_nodes() {
    local port
    heading "1. Two real nodes find each other, and reconnect"
    port=$(free_port_pair)
    ((port == 19919)) || echo "The port 19919 or 19920 is taken, so this uses $port and $((port + 1))."
    sed "s/19920/$((port + 1))/g; s/:19919/:$port/; s/= 19919/= $port/" "$1" >config.toml
    printf '\nBoth read config.toml, which has: %s\n' "$(grep -o '^hosts = .*\]' config.toml)"
    trap 'kill_nodes "${!node_pids[@]}"' EXIT
    local a="[127.0.0.1:$port]" b="[127.0.0.1:$((port + 1))]"
    start_node A "$port"
    await_line A "Cannot reach peer $b"
    start_node B $((port + 1))
    await_line B "Connected to peer $a"
    await_line A "Connected to peer $b"
    printf '\n$ kill -9 %s    # B\n' "${node_pids[B]}"
    kill_nodes B
    await_line A "Lost peer $b"
    start_node B $((port + 1))
    await_line A "Reconnected to peer $b"
    kill_nodes A B
}

# The campaign passes only if each of the named faults has had an effect.
run_simulation() {
    heading "2. The same file in the simulator, with refused connections, delays and hang-ups"
    show 0 piccolo sim --config config.toml --faults refuse,delay,hup --seeds 1..1000 --shard none
}

run_planted_bug() {
    local failure command replayed
    heading "3. A node with a planted bug fails a seed, and the seed replays"
    printf '\nThe nodes of examples/forgetful do not connect again after a peer has hung up.\n'
    show 3 forgetful sim --config config.toml --faults refuse,delay,hup --max-failures 1 --shard none | tee campaign.log
    failure=$(grep -m 1 '^seed [0-9]* failed .reconnect.' campaign.log) || die "no seed failed 'reconnect' (see above)"
    grep -q 'fault: hang up .*(between ' campaign.log || die "the report names no connection that was hung up (see above)"
    read -ra command < <(sed -n 's/^  replay: //p' campaign.log) || die "the campaign printed no replay command (see above)"
    printf '\n$ %s    # shortened\n' "${command[*]}"
    "${command[@]}" >planted.log 2>&1 || true
    grep -E 'fault: hang up|faults healed|^seed [0-9]+ failed|^trace hash' planted.log || true
    replayed=$(grep -m 1 '^seed [0-9]* failed' planted.log) || true
    [[ $replayed == "$failure" ]] || die "the replay does not fail as the campaign did: see build/demo/planted.log"
    printf '\nThe replay has the same failure at the same microsecond. build/demo/planted.log has its whole log.\n'
}

run_redis() {
    show 0 piccolo-run init
    show 1 piccolo-run --seeds 1..10 --shard none --out found
    local repros=(found/*-writes/repro.toml)
    [[ -f ${repros[0]} ]] || die "the campaign saved no repro file of a lost write (see above)"
    piccolo-run replay "${repros[0]}" >replay.log 2>&1 || true
    grep -q "still fails .writes." replay.log || die "the repro file does not lose the write again: see build/demo/replay.log"
    printf '\nThis failure is expected: by default, Redis syncs only once a second. Shrunk, it needs these faults:\n'
    sed -n '/^list = \[/,/^\]/s/^  "\(.*\)",$/  \1/p' "${repros[0]}"
    printf '\nTo see that run: build/release/bin/piccolo-run replay build/demo/%s\n' "${repros[0]}"
}

announce() {
    cat <<TEXT
This shows Piccolo in four parts. It first compiles what they need, unless that is already built.

  after 2 to 4 minutes:  1. two real nodes
                         2. the same nodes in the simulator
                         3. a planted bug, and its replay
  2 to 3 minutes later:  4. a write that an unchanged Redis loses

These times are for two cores, and this machine has $(nproc). Installing missing packages takes additional time.
TEXT
}

run() {
    local checkout=$PWD
    PATH=$checkout/build/release/cli/without_store:$checkout/build/release/bin:$PATH
    announce
    heading "Building the framework and its simulator"
    build_product piccolo_without_store forgetful
    rm -rf build/demo
    mkdir build/demo
    cd build/demo || exit
    run_real_nodes "$checkout/config.toml"
    run_simulation
    run_planted_bug
    if ninja -C ../release -t query piccolo-run &>/dev/null && [[ -n $(command -v apt-get redis-server) ]]; then
        heading "4. The same simulator finds a write that an unchanged Redis loses"
        printf '\nThis needs piccolo-run, which is built now.\n'
        cd "$checkout" || exit
        need_server redis-server redis-server redis-server
        build_product piccolo-run
        cd build/demo || exit
        run_redis
    else
        printf '\nThe last part, which tests an unchanged Redis, is left out. It needs redis-server, and piccolo-run: see docs/start/install.md.\n'
    fi
    cat <<TEXT

Try next:
  ./dev install                 build the rest, and install Piccolo in /usr/local
  docs/start/echo-cluster.md    the echo cluster, step by step
  ./dev examples                build the examples
TEXT
}
