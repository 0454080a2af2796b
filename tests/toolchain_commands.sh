# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of packages are those of dev
# The long tests of other toolchains. Each has a preset of its name. Its packages keep their versions until `./dev clean`.
# A skip fails them as in CI. `dev` reads this file.

framework=(core config os net_sim net_real service web sim)

fingerprint() { "$@" --shard none --check none --json | grep -o '"fingerprint": *"[0-9a-f]*"'; }

# compare_hashes PRESET ARGUMENT...: a campaign must give the same runs as in build/release.
compare_hashes() {
    local ours theirs
    ours=$(fingerprint build/release/bin/piccolo "${@:2}")
    theirs=$(fingerprint "build/$1/bin/piccolo" "${@:2}")
    [[ $ours == "$theirs" ]] || die "the runs differ: $ours and $theirs; tests/compilers/same_hashes shows where"
    echo "dev: 'piccolo ${*:2}' has the trace hashes of build/release"
}

# check_framework PRESET
check_framework() {
    build "$1" --target "${framework[@]/#/tests_of_}"
    compare_hashes "$1" sim --seeds 1..1000
    CI=true run_ctest "$1" -L "$(component_labels "${framework[@]}")"
}

# conda-forge has neither Zydis nor a Lua for C++. These, the C library and the programs under test are Debian's.
test_newest() {
    need_all_for_tests
    build_product piccolo
    local system_path=$PATH tools=$PWD/build/packages/newest
    use_conda_environment
    mkdir -p "$tools"
    ln -sf "$PWD"/build/environment/bin/{g++,c++,cmake,ctest} "$tools"
    export PATH=$tools:$system_path CXXFLAGS="--sysroot=/ -idirafter /usr/include/x86_64-linux-gnu -B/usr/lib/x86_64-linux-gnu"
    build newest --target product
    [[ build/newest/private_boost/boost -ef build/environment/include/boost ]] ||
        die "the build took Debian's Boost: add conda-forge's version to cmake/private_boost.cmake"
    compare_hashes newest sim --seeds 1..1000
    compare_hashes newest sim --world store --seeds 1..100
}

# Only version 2 of Catch2 is header-only.
test_libcxx() {
    need "${build_packages[@]}" nftables curl openssl python3-{prometheus-client,websocket}
    build_product piccolo
    local packages
    mapfile -t packages < <(sed -n '/^dependencies:/,$ {/catch2/d; s/^  - //p}' environment.yml)
    [[ -x build/packages/libcxx/bin/clang++ ]] ||
        conda_create "$PWD/build/packages/libcxx" "${packages[@]}" 'catch2<3' clangxx libcxx-devel
    check_framework libcxx
}

test_aarch64() {
    if [[ -z ${DEV_HAS_QEMU:-} ]]; then
        need "${build_packages[@]}" "${harness_packages[@]}" nftables curl openssl python3-{prometheus-client,websocket} g++-aarch64-linux-gnu qemu-user
        build_product piccolo
        [[ -d build/packages/arm64 ]] ||
            tests/compilers/unpack_arm64 build/packages/arm64 lib{fmt,spdlog,tomlplusplus,ssl,dw,nghttp2,rapidcheck}-dev
        DEV_HAS_QEMU=1 exec tests/compilers/with_qemu ./dev test-long aarch64 --
    fi
    check_framework aarch64
}
