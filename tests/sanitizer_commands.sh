# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of packages are those of dev
# `./dev sanitize`, and the long tests with sanitizers. `dev` reads this file.

# For these components, ASan runs only the samples below. It runs all tests of every other component, including new ones.
sampled_components=(net_sim web sim frameworks reports posix programs images store_world store_real cli examples stored docs tools)
# These test the compiler's errors, or the checks and tools of a world. Their production code also runs in the other tests.
tests_of_checks='.*:misuse|unit:task: .*|replication:(feature_)?mistakes_test|raft:explore_test|node: sim_config'
# Real members, with their commands.
real_store_tests='cli_(store|member|loading_member|operation|backup|tls|demo)|store_clients|store_hash_locks'
# `piccolo run` never runs in production, so a few of its scripts are enough.
run_sample='cli_replay|run:(phases|repro|compose_setup)'

fuzzer_names() { basename -s _fuzzer.cpp tests/*/*_fuzzer.cpp; }

# `net_real`, `offload` and `Inbox` have all threads of a node.
threaded_targets=(test_real conformance_tests storage_tests parts_tests)
threaded_tests='real:.*|conformance:real|storage:real_storage_test|service:(parts|callables|inbox|offload)_test'

sanitize_address() {
    local whole fuzzers status=0
    mapfile -t whole < <(components_except "${sampled_components[@]}")
    mapfile -t fuzzers < <(fuzzer_names)
    need_all_for_tests
    build asan --target "${whole[@]/#/tests_of_}" piccolo piccolo-run posix_subject "${fuzzers[@]/%/_fuzzer}"
    build_product piccolo
    run_ctest asan -L "$(component_labels "${whole[@]}")|^left-out\$" -E "^($tests_of_checks)\$" || status=1
    run_ctest asan -R "^($real_store_tests|$run_sample)\$" || status=1
    build/asan/bin/piccolo sim --seeds 1..100 --shard none || status=1
    build/asan/bin/piccolo sim --world store --seeds 1..20 --shard none || status=1
    tests/compilers/same_hashes build/{release,asan}/bin/piccolo 3 || status=1
    tests/fuzz.sh build/asan "${fuzzers[*]}" -runs=500 -seed=1 || status=1 # their corpora, and a few variations
    return "$status"
}

sanitize_thread() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build tsan --target "${threaded_targets[@]}"
    run_ctest tsan -R "^($threaded_tests)\$"
}

# sanitize [address | thread]
sanitize() {
    [[ $* =~ ^(address|thread|)$ ]] || die "'sanitize' takes 'address', 'thread' or nothing: ./dev help"
    [[ $* == thread ]] || sanitize_address
    [[ $* == address ]] || sanitize_thread
}

test_asan() { sanitize_address; }

# The scripts of tests/run take most of the time of all tests, so this only runs those in `run_sample`.
test_sanitizers() {
    need_all_for_tests
    build ubsan
    run_ctest ubsan -E '^(run:[a-z_]+|zoo:twins|sim:the default campaign .*)$'
    run_ctest ubsan -R "^($run_sample|run:[a-z_]+_test)\$"
    build_product piccolo
    tests/compilers/same_hashes build/{release,ubsan}/bin/piccolo 20
}

test_threads() {
    need_all_for_tests
    build tsan --target "${threaded_targets[@]}" piccolo store_bare_server
    run_ctest tsan -R "^($threaded_tests|e2e: .*|store:redis|cli_(store|member|backup|demo))\$"
}

# test_fuzz [SECONDS]
test_fuzz() {
    local seconds=${1:-20}
    [[ $# -le 1 && $seconds =~ ^[1-9][0-9]*$ ]] || die "'fuzz' takes a number of seconds: ./dev test-long fuzz -- 600"
    need "${build_packages[@]}" "${test_packages[@]}"
    build fuzz --target fuzzers
    tests/fuzz.sh build/fuzz "$(fuzzer_names)" "-max_total_time=$seconds"
}
