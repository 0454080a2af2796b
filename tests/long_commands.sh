# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of packages and the previous release are those of dev
# `./dev test-long`: all that the gate leaves out. Each NAME of long_tests.txt is the function test_NAME. `dev` reads this file.

test_slow() { run_tests --slow; }

test_lint() { lint --all; }

# test_old_examples [EXAMPLE...]
test_old_examples() {
    need git patch libgmock-dev
    rm -rf build/old-examples
    install_product "$PWD/build/old-examples"
    tests/upgrade/examples "$previous_release" build/old-examples "$@"
}

# seeds_of_commit COUNT: a range of seeds that depends on HEAD, so that each commit tries new ones, and a run can be repeated.
seeds_of_commit() {
    local commit
    commit=$(git rev-parse HEAD) || die "the long tests need a clone of the repository"
    local first=$(((16#${commit:0:7} + 1) * 10000000))
    echo "$first..$((first + $1 - 1))"
}

# test_campaigns [SEEDS]: the echo cluster runs this many seeds, and each twin of the zoo a fiftieth of them.
test_campaigns() {
    local count=${1:-30000} seeds twin_seeds
    [[ $# -le 1 && $count =~ ^[1-9][0-9]{3,6}$ ]] ||
        die "'campaigns' takes a number of seeds from 1000 to 9999999: ./dev test-long campaigns -- 200000"
    need git
    build release --target piccolo zoo
    seeds=$(seeds_of_commit "$count")
    twin_seeds=$(seeds_of_commit $((count / 50)))
    echo "dev: the echo cluster runs the seeds $seeds, and each twin of the zoo $twin_seeds"
    build/release/bin/piccolo sim --seeds "$seeds" --shard none
    # Without --strict, because a rare fault may happen to have no effect in these few seeds.
    python3 -B tests/zoo/twins.py build/release/bin/zoo "$twin_seeds"
}

test_twins() {
    build release --target zoo
    python3 -B tests/zoo/twins.py build/release/bin/zoo 1..10000 --strict
}

test_benchmarks() { build_preset benchmarks; }

test_replication() {
    need git iproute2
    build_tests replication
    python3 -B tests/replication/real_test.py build/release/bin 5
    tests/upgrade/build_tally "$previous_release" "build/release/tally-$previous_release"
    tests/upgrade/own_network python3 -B tests/replication/long_test.py build/release/bin "build/release/tally-$previous_release/tally_node"
    build release --target leases leases_follow leases_subscriber leases_world member_faults
    python3 -B tests/replication/leases_test.py build/release/bin build/release/bin/libmember_faults.so
    build/release/bin/bank_world sim --seeds 1..20000 --shard none
    build/release/bin/leases_world sim --seeds 1..20000 --shard none
}

# The tests of the bridge, TLS and net_real, with the newest Boost and OpenSSL 3 of conda-forge, and that Boost's client libraries.
# A Boost that is too new fails with the bridge's #error. Then port the bridge and net_real/src/watch.cpp, and raise the limit in
# service/asio, cmake/private_boost.cmake, environment.yml, the conda recipe and the manual.
test_new_boost() {
    local boost=$PWD/build/packages/boost
    command -v micromamba >/dev/null || die "'test-long new-boost' needs micromamba, for conda-forge's Boost"
    need "${build_packages[@]}" "${harness_packages[@]}"
    rm -rf "$boost"
    micromamba create -y -q -c conda-forge -p "$boost" libboost libboost-headers openssl=3
    grep '^#define BOOST_LIB_VERSION' "$boost/include/boost/version.hpp"
    configure release "-DPICCOLO_OTHER_BOOST=$boost/include" >/dev/null
    build release --target bridge_tests_with_other_boost service_tests
    "$boost/bin/openssl" version
    mkdir "$boost/openssl" # without the package's other libraries
    ln -s "$boost"/lib/lib{ssl,crypto}.so.3 "$boost/openssl"
    LD_LIBRARY_PATH=$boost/openssl build/release/bin/bridge_tests_with_other_boost
    LD_LIBRARY_PATH=$boost/openssl build/release/bin/service_tests
    mkdir "$boost/headers" # without those of the package's other libraries
    ln -s "$boost/include/boost" "$boost/headers"
    cmake --preset release -B "$boost/build" "-DCMAKE_INCLUDE_PATH=$boost/headers" >/dev/null
    [[ $boost/build/private_boost/boost -ef $boost/include/boost ]] || die "net_real does not accept this Boost"
    cmake --build "$boost/build" --parallel "$(nproc)" --target test_real
    timeout 600 "$boost/build/bin/test_real"
    need curl iproute2 mariadb-server-core python3-markdown-it
    need_server redis-server redis-server redis-server
    need_server mosquitto /usr/sbin/mosquitto mosquitto
    build release --target client_of_{redis,mysql,mqtt5}
    python3 -B tests/service/libraries/libraries_test.py build/release/bin
    install_product "$boost/piccolo"
    /usr/bin/python3 -B tests/docs/run_page.py "$boost/piccolo" docs/start/likes.md
}

# test_consensus [--planted [WORD...]]
test_consensus() {
    (($# == 0)) || [[ $1 == --planted ]] || die "'consensus' takes --planted or nothing"
    need "${build_packages[@]}" "${test_packages[@]}"
    build release --target raft_explore
    if [[ ${1:-} == --planted ]]; then
        shift
        tests/raft/planted build/release "$@"
        return
    fi
    build/release/bin/raft_explore seeds 1000000
    build/release/bin/raft_explore samples 5000
    build/release/bin/raft_explore states 5000000
}

test_slurm() {
    ((EUID == 0)) || die "'slurm' starts Slurm's daemons: run it as root"
    need "${build_packages[@]}" "${test_packages[@]}" "${slurm_packages[@]}"
    build release --target zoo
    tarball
    tests/slurm/slurm_test build/release/bin/piccolo build/release/bin/zoo build/packages/*.tar.gz
}

test_store() {
    local seconds=${1:-60}
    [[ $# -le 1 && $seconds =~ ^[1-9][0-9]*$ ]] || die "'store' takes a number of seconds: ./dev test-long store -- 600"
    need "${build_packages[@]}" "${test_packages[@]}"
    build release --target piccolo store_real
    local what
    for what in faults power-cuts; do
        build/release/bin/store_real "$what" build/release/bin/piccolo --seconds "$seconds" --length 5 --seed "$RANDOM"
    done
    PYTHONPATH=tests/stored /usr/bin/python3 -B tests/store_real/limits_test.py build/release/bin/piccolo
}

test_soak() {
    local seconds=${1:-60}
    [[ $# -le 1 && $seconds =~ ^[1-9][0-9]*$ && $seconds -ge 30 ]] || die "'soak' takes at least 30 seconds: ./dev test-long soak -- 600"
    need "${build_packages[@]}" "${test_packages[@]}" openssl
    build release --target service_overload
    python3 -B tests/service/soak.py build/release/bin/service_overload "$seconds"
}

# test_differential [PROGRAMS]
test_differential() {
    local programs=${1:-3000}
    [[ $# -le 1 && $programs =~ ^[1-9][0-9]*$ ]] || die "'differential' takes a number of programs: ./dev test-long differential -- 500"
    need "${build_packages[@]}" "${test_packages[@]}"
    build release --target differential_tests
    RC_PARAMS="seed=$((16#$(git rev-parse --short=8 HEAD))) max_success=$programs" build/release/bin/differential_tests
}

# test_upgrade [OPTION...]: the gate opens the stored data of all earlier releases.
test_upgrade() {
    need git iproute2 python3-redis redis-tools
    build_product
    local old
    old=$(tests/upgrade/build_release "$previous_release")
    tests/upgrade/own_network /usr/bin/python3 -B tests/upgrade/store_test.py "$old/bin/piccolo" build/release/bin/piccolo
    tests/upgrade/run "$previous_release" build/release/bin/{piccolo,piccolo-run} "$@"
}

test_clients() {
    need_server redis-server redis-server redis-server
    need redis-tools python3-redis php-cli php-symfony-lock php-predis
    need_node
    build_product
    local name
    for name in failover discovery simulated; do
        PYTHONPATH=tests/cli /usr/bin/python3 -B "tests/store_clients/${name}_test.py" build/release/bin/piccolo
    done
}

demonstration() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build release --target piccolo piccolo_no_sync store_real
    tests/store_real/demonstration build/release/bin/{piccolo,piccolo_no_sync,store_real}
}

# test_debian13 [WORD...]: ./dev WORD... there, or `./dev run` and the framework's tests.
test_debian13() {
    ((EUID == 0)) || die "'debian13' sets up a Debian of its own: run it as root"
    need debootstrap
    if (($#)); then
        tests/debian13/inside ./dev "$@"
        return
    fi
    tests/debian13/inside ./dev run
    tests/debian13/inside ./dev test "${framework[@]}"
    build_product piccolo
    tests/compilers/same_hashes build/release/bin/piccolo tests/debian13/piccolo
}

# run_long_test NAME [ARGUMENT...]
run_long_test() {
    local arguments
    arguments=$(awk -F ' *[|] *' -v name="$1" '$1 == name {print "[" $3 "]"}' tests/long_tests.txt)
    [[ -n $arguments ]] || die "unknown long test '$1': ./dev test-long --help lists them"
    [[ $# == 1 || $arguments != "[]" ]] || die "the long test '$1' takes no arguments"
    "test_${1//-/_}" "${@:2}"
}

# test_long [NAME...] | NAME -- ARGUMENT...
test_long() {
    if [[ ${2:-} == -- ]]; then
        run_long_test "$1" "${@:3}"
        return
    fi
    need python3 git
    exec /usr/bin/python3 -B tests/long_run.py "$@"
}
