# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of packages are those of dev
# `./dev test-long`: the checks that take too long for each change. `dev` reads this file, and provides the commands that they use.

# CI runs one slice each time: the one that has waited longest (.ci/verified). Aim at 15 CPU minutes with an empty cache.
slices=(sanitize-sim threads sanitize-core packages sanitize-store lint-all sanitize-programs campaigns fuzz linux upgrade services
    consensus store-faults)
# These are too long for a slice. Only `./dev test-long` without a name runs them.
beyond_ci=(debug-build clang sanitize-campaigns new-boost)

# sanitize COMPONENT...
sanitize() {
    build_tests asan "$@"
    run_ctest asan -L "$(component_labels "$@")" -LE '^(slow|lint)$'
}

sanitized_core=(core config os net_sim net_real raft service)
sanitized_sim=(sim frameworks reports)
sanitized_store=(node store store_world cli)

long_sanitize_core() { sanitize "${sanitized_core[@]}"; }

long_sanitize_sim() {
    sanitize "${sanitized_sim[@]}"
    build_product piccolo
    tests/compilers/same_hashes build/release/bin/piccolo build/asan/bin/piccolo 20
}

long_sanitize_store() { sanitize "${sanitized_store[@]}"; }

# All other components, so that a new one cannot be forgotten.
long_sanitize_programs() {
    local others
    mapfile -t others < <(components_except "${sanitized_core[@]}" "${sanitized_sim[@]}" "${sanitized_store[@]}")
    sanitize "${others[@]}"
}

# The preset chooses the tests of the real node, which is the part with threads.
long_threads() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build tsan --target piccolo test_real conformance_tests storage_tests store_bare_server
    run_ctest tsan
}

long_packages() { test_install; }

long_lint_all() { lint --all; }

long_campaigns() {
    examples
    python3 -B tests/zoo/twins.py build/release/bin/zoo 10000
    build/release/bin/piccolo sim --seeds 1..10000 --shard none
}

long_consensus() { explore; }

long_store_faults() { test_store; }

long_fuzz() { fuzz 20; }

long_linux() {
    test_cpython
    gallery
}

long_upgrade() {
    test_upgrade
    test_clients
}

long_services() {
    (test_compose) # it changes the directory
    test_services
}

# The tests of the bridge and of TLS, with the newest Boost and the newest OpenSSL 3 of conda-forge.
long_new_boost() {
    local boost=$PWD/build/packages/boost
    command -v micromamba >/dev/null || die "'test-long new-boost' needs micromamba, for conda-forge's Boost"
    need "${build_packages[@]}" "${harness_packages[@]}"
    rm -rf "$boost"
    micromamba create -y -q -c conda-forge -p "$boost" libboost-headers openssl=3
    grep '^#define BOOST_LIB_VERSION' "$boost/include/boost/version.hpp"
    cmake --preset release "-DPICCOLO_OTHER_BOOST=$boost/include" >/dev/null
    build release --target bridge_tests_with_other_boost service_tests
    "$boost/bin/openssl" version
    mkdir "$boost/openssl" # without the package's other libraries
    ln -s "$boost"/lib/lib{ssl,crypto}.so.3 "$boost/openssl"
    LD_LIBRARY_PATH=$boost/openssl build/release/bin/bridge_tests_with_other_boost
    LD_LIBRARY_PATH=$boost/openssl build/release/bin/service_tests
}

# Each source by itself, with g++.
long_debug_build() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build dev --target product
}

long_clang() {
    need_all_for_tests
    build clang
    run_ctest clang -LE '^slow$'
}

long_sanitize_campaigns() {
    need "${build_packages[@]}" "${test_packages[@]}"
    build asan
    run_ctest asan -L '^long$'
}

# run_long_checks NAME...: goes on after a failure. Each runs in a process of its own, because `set -e` has no effect left of `||`.
run_long_checks() {
    local name failed=()
    for name in "$@"; do ./dev test-long "$name" || failed+=("$name"); done
    ((${#failed[@]} == 0)) || {
        echo "dev: FAILED: ${failed[*]}" >&2
        exit 1
    }
}

# test_long [--next | NAME...]
test_long() {
    local name head names=("${slices[@]}" "${beyond_ci[@]}")
    if [[ $* == --next ]]; then
        name=$(.ci/verified.py oldest "${slices[@]}")
        test_long "$name"
        .ci/verified.py fresh "${slices[@]}"
        return
    fi
    for name in "$@"; do
        [[ " ${names[*]} " == *" $name "* && $name != *" "* ]] || die "unknown long check '$name': use --next, or some of ${names[*]}"
    done
    if (($# != 1)); then
        run_long_checks "${@:-${names[@]}}"
        return
    fi
    echo "dev: running the long check $1"
    head=$(.ci/verified.py head)
    "long_${1//-/_}"
    [[ " ${slices[*]} " != *" $1 "* ]] || .ci/verified.py record "$head" "$1"
}
