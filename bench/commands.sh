# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of packages are those of dev
# The commands of `./dev bench`. `dev` reads this file, and provides `need`, `build` and `die`.

declare -A bench_parts=(
    [micro]="service replication limits memory"
    [speed]="compare posix servers images"
    [bugs]="blind planted replicated races zoo detection shrink explanations edits"
    [store]="rates memory keys expiry neighbours large collections"
    [linux]="fidelity crashes"
)

# shellcheck source=bench/help.sh
source bench/help.sh

bench_has_part() { [[ $2 != *" "* && " ${bench_parts[$1]} " == *" $2 "* ]]; }
bench_wants_help() { [[ ${1:-} == help || " $* " == *" --help "* || " $* " == *" -h "* ]]; }
bench_refuse_part() { die "'bench $1' has no part '$2': use one of ${bench_parts[$1]}"; }

bench() {
    local command
    case ${1:-} in
        help | -h | --help) bench_usage ;;
        micro | speed | bugs | linux) bench_command "$@" ;;
        store) bench_store "${@:2}" ;;
        flame) die "'bench flame' was removed: use 'perf record --call-graph dwarf PROGRAM', then 'perf report'" ;;
        headers) die "'bench headers' was removed: use 'g++ -ftime-report' on a file that includes the headers" ;;
        *)
            # A part or a microbenchmark without its command is an alias.
            for command in speed bugs linux micro; do
                if bench_has_part "$command" "${1:-}"; then break; fi
            done
            [[ $command != micro ]] || bench_has_part micro "${1:-}" || bench_may_match "${1:-}" ||
                die "unknown benchmark '$1': use micro, speed, bugs, store or linux; ./dev bench --help describes them"
            bench_command "$command" "$@"
            ;;
    esac
}

# bench_command COMMAND [PART] [WORD...]
bench_command() {
    local command=$1 part=${2:-}
    shift
    if bench_has_part "$command" "$part"; then
        shift
        if bench_wants_help "$@"; then bench_part_usage "$command" "$part"; else "bench_$part" "$@"; fi
    elif bench_wants_help "$@"; then
        "bench_${command}_usage"
    elif [[ $command == micro ]]; then
        bench_micro "$@"
    elif [[ -z $part || $part == -* ]]; then
        die "'bench $command' takes a part first: use one of ${bench_parts[$command]}"
    else
        bench_refuse_part "$command" "$part"
    fi
}

bench_names() { grep -rhoE '^ *BENCHMARK(_CAPTURE)?\([a-z_0-9]+' bench --include='*.cpp' | sed 's/.*(//' | sort -u | xargs; }

# Finds a misspelt microbenchmark before anything is built. Only the program can check a regular expression.
bench_may_match() { [[ ! $1 =~ ^[[:alnum:]_/][[:alnum:]_/-]*$ || $(bench_names) == *"${1%%/*}"* ]]; }

bench_micro() {
    local flags=() names=() name
    while (($#)); do
        case $1 in
            --json)
                [[ -n ${2:-} && $2 != -* ]] || die "--json takes a file: ./dev bench micro --json FILE"
                flags+=("--benchmark_out=$2" --benchmark_out_format=json)
                shift
                ;;
            -*) flags+=("$1") ;;
            *) names+=("$1") ;;
        esac
        shift
    done
    for name in "${names[@]}"; do
        bench_may_match "$name" ||
            die "no microbenchmark has '$name' in its name: use some of $(bench_names), or one of ${bench_parts[micro]}"
    done
    need "${build_packages[@]}" "${bench_packages[@]}"
    build bench --target piccolo_bench
    if ((${#names[@]})); then
        local filter
        filter=$(IFS='|' && echo "${names[*]}")
        [[ -n $(build/bench/bin/piccolo_bench --benchmark_list_tests "--benchmark_filter=$filter" 2>/dev/null) ]] ||
            die "no benchmark has '$filter' in its name: build/bench/bin/piccolo_bench --benchmark_list_tests"
        flags+=("--benchmark_filter=$filter")
    fi
    build/bench/bin/piccolo_bench "${flags[@]}"
}

# bench_built PROGRAM WORD...: a program of the preset bench.
bench_built() {
    local program=$1
    shift
    need "${build_packages[@]}" "${bench_packages[@]}"
    build bench --target "$program"
    "build/bench/bin/$program" "$@"
}
bench_fidelity() { bench_built fidelity "$@"; }
bench_zoo() { bench_built zoo_bench "$@"; }
bench_detection() { bench_built detection_bench "$@"; }
bench_shrink() { bench_built shrink_bench "$@"; }
bench_memory() { bench_built memory_bench "$@"; }

# Also adds the states found to tests/storage/recorded_states.tsv.
bench_crashes() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build release --target crash_states
    local file_system status=0
    for file_system in ext4 xfs; do
        build/release/bin/crash_states "$file_system" --seconds 300 --save "$@" || status=$?
    done
    return "$status"
}

# Debian's packages of the two servers also start them as services.
bench_store() {
    if bench_wants_help "$@"; then
        bench_store_usage
        return
    fi
    local parts=()
    while [[ ${1--} != -* ]]; do
        bench_has_part store "$1" || bench_refuse_part store "$1"
        parts+=(--only "$1")
        shift
    done
    need "${build_packages[@]}" python3 redis-server redis-tools etcd-server
    build release --target piccolo store_load
    local etcds=(--etcd /usr/bin/etcd) conda=$PWD/build/packages/etcd
    if command -v micromamba >/dev/null; then
        [[ -x $conda/bin/etcd ]] || micromamba create -y -q -c conda-forge -p "$conda" etcd
        etcds+=(--etcd "$conda/bin/etcd")
    fi
    bench/store/measure build/release/bin/piccolo "${etcds[@]}" "${parts[@]}" "$@"
}

bench_service() {
    need "${build_packages[@]}" libgrpc++-dev
    build release --target service_rpc service_peers service_http service_grpc service_overload service_echo_world journal_world piccolo
    python3 -B bench/service/measure build/release/bin "$@"
}

bench_replication() {
    need "${build_packages[@]}" "${example_packages[@]}" curl
    build release --target replication_table bank_world piccolo store_load ${example_packages:+replication_libraft}
    python3 -B bench/replication/measure build/release/bin "$@"
}

bench_limits() {
    (($# == 0)) || die "'bench micro limits' takes no options"
    need "${build_packages[@]}"
    build release --target service_limits
    build/release/bin/service_limits
}

bench_planted() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build release --target piccolo_planted
    python3 -B bench/planted/measure build/release/bin/piccolo_planted "$@"
}

bench_replicated() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build release --target machines_planted
    python3 -B bench/planted/replicated build/release/bin/machines_planted "$@"
}

# The script gets the packages of conda-forge and npm itself, for the cases that it runs.
bench_blind() {
    need "${build_packages[@]}" "${test_packages[@]}" sqlite3 libsqlite3-dev gunicorn python3-flask python3-psycopg2 python3-requests
    need_gallery
    need_server nginx /usr/sbin/nginx nginx
    need_debian_node
    build release --target piccolo-run piccolo_planted
    local root=$PWD
    cd "$caller_directory" || exit
    python3 -B "$root/bench/blind/measure" "$root"/build/release/bin/{piccolo-run,piccolo_planted} "$@"
}

# The benchmarks of single calls are `./dev bench micro posix_`.
bench_posix() {
    need "${build_packages[@]}" python3 curl linux-perf redis-server redis-tools etcd-server
    build release --target piccolo-run
    bench/posix/ratios build/release/bin/piccolo-run "$@"
}

bench_servers() {
    need "${build_packages[@]}"
    need_gallery
    build release --target piccolo-run
    bench/posix/servers build/release/bin/piccolo-run "$@"
}

# The script gets the packages of npm itself. Its paths are relative to the caller's directory.
bench_compare() {
    local measure=$PWD/bench/compare/measure
    (($#)) ||
        die "'bench speed compare' takes the directory with the programs of another release: ./dev bench speed compare --help"
    need python3 gcc curl etcd-client umoci gunicorn python3-{flask,psycopg2,requests,redis,pytest}
    need_server redis-server redis-server redis-server
    need_server etcd-server /usr/bin/etcd etcd
    need_server postgresql "$(compgen -G "/usr/lib/postgresql/*/bin/postgres" || echo postgres)" postgresql
    need_debian_node
    [[ " $*" == *" --candidate"* || " $*" == *" --baseline-only"* ]] || build_product piccolo-run
    cd "$caller_directory" || exit
    python3 -B "$measure" "$@"
}

# Compilers are looked for by program, because Go, Rust and Java often come from elsewhere.
need_compilers() {
    local pair missing=()
    for pair in go:golang-go rustc:rustc javac:default-jdk-headless musl-gcc:musl-tools; do
        command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}")
    done
    need "${build_packages[@]}" "${missing[@]}"
}

bench_races() {
    need_compilers
    build release --target piccolo-run
    python3 -B bench/races/measure build/release/bin/piccolo-run "$@"
}

bench_images() {
    need "${build_packages[@]}" umoci skopeo time zstd redis-server redis-tools
    build release --target piccolo-run
    python3 -B bench/images/measure build/release/bin/piccolo-run "$@"
}

bench_edits() {
    need_compilers
    need_gallery
    build release --target piccolo-run edited_zoo
    python3 -B bench/edits/measure build/release/bin/{piccolo-run,edited_zoo} "$@"
}

# The script gets the packages of conda-forge and npm itself. Its paths are relative to the caller's directory.
bench_explanations() {
    local measure=$PWD/bench/explanations/measure
    need "${build_packages[@]}" "${test_packages[@]}" sqlite3 libsqlite3-dev gunicorn python3-{flask,psycopg2,requests}
    need_gallery
    need_debian_node
    [[ " $*" == *" --bin"* ]] || build release --target piccolo-run zoo
    cd "$caller_directory" || exit
    python3 -B "$measure" "$@"
}
