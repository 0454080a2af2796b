# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of packages are those of dev
# `./dev sanitize`, which is part of the gate, and the long tests with sanitizers. `dev` reads this file.

# The gate runs only the sample below of these components. It runs all tests of the others, and so of each new one.
sampled_components=(net_sim sim frameworks reports posix programs images store_world store_real cli examples compat docs tools)
# Real members, with their commands.
real_store_tests='cli_(store|member|loading_member|operation|backup|tls|demo)|store_clients|store_hash_locks'
sampled_tests="^($real_store_tests|cli_replay|run:(phases|repro|compose_setup))\$"

# `net_real`, `offload` and `Inbox` have all threads of a node.
threaded_targets=(test_real conformance_tests storage_tests parts_tests)
threaded_tests='real:.*|conformance:real|storage:real_storage_test|service:(parts|callables|inbox|offload)_test'

sanitize_address() {
    local whole status=0
    mapfile -t whole < <(components_except "${sampled_components[@]}")
    need_all_for_tests
    build asan --target "${whole[@]/#/tests_of_}" piccolo piccolo-run posix_subject fuzzers
    build_product piccolo
    run_ctest asan -L "$(component_labels "${whole[@]}")|^left-out\$" || status=1
    run_ctest asan -R "$sampled_tests" || status=1
    build/asan/bin/piccolo sim --seeds 1..100 --shard none || status=1
    build/asan/bin/piccolo sim --world store --seeds 1..30 --shard none || status=1
    tests/compilers/same_hashes build/{release,asan}/bin/piccolo 3 || status=1
    tests/fuzz.sh build/asan -runs=500 -seed=1 || status=1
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

test_sanitizers() {
    need_all_for_tests
    build asan
    run_ctest asan
    build_product piccolo
    tests/compilers/same_hashes build/{release,asan}/bin/piccolo 20
}

test_threads() {
    need_all_for_tests
    build tsan --target "${threaded_targets[@]}" piccolo store_bare_server
    run_ctest tsan -R "^($threaded_tests|e2e: .*|store:redis|cli_(store|member|backup|demo))\$"
}

# test_fuzz [SECONDS]
test_fuzz() {
    local seconds=${1:-60}
    [[ $# -le 1 && $seconds =~ ^[1-9][0-9]*$ ]] || die "'fuzz' takes a number of seconds: ./dev test-long fuzz -- 600"
    need "${build_packages[@]}" "${test_packages[@]}"
    build fuzz --target fuzzers
    tests/fuzz.sh build/fuzz "-max_total_time=$seconds"
}
