# shellcheck shell=bash
# The long tests of other toolchains. `dev` reads this file.

# build_with NAME OPTION...: an optimised `piccolo` in build/NAME, with plain CMake.
build_with() {
    cmake -S . -B "build/$1" -G Ninja -DPICCOLO_WERROR=ON "-DCMAKE_PROJECT_INCLUDE=$PWD/tests/compilers/header_only.cmake" "${@:2}"
    cmake --build "build/$1" --parallel "$(nproc)" --target piccolo
}

# compare_hashes COMMAND...: the command starts a `piccolo`, which need not have the store.
compare_hashes() {
    local campaign=(sim --seeds 1..1000 --shard none --check none --json) ours theirs
    build_product piccolo
    ours=$(build/release/bin/piccolo "${campaign[@]}" | grep -o '"fingerprint": *"[0-9a-f]*"')
    theirs=$("$@" "${campaign[@]}" | grep -o '"fingerprint": *"[0-9a-f]*"')
    [[ $ours == "$theirs" ]] || die "the runs differ: $ours and $theirs; tests/compilers/same_hashes shows where"
    echo "dev: 1,000 seeds have the trace hashes of build/release"
}

test_libcxx() {
    local prefix=$PWD/build/packages/libcxx
    (
        use_conda_environment
        [[ -x $prefix/bin/clang++ ]] || "$(conda_program)" create -y -q -c conda-forge -p "$prefix" clangxx libcxx-devel
        build_with libcxx "-DCMAKE_CXX_COMPILER=$prefix/bin/clang++" -DCMAKE_CXX_FLAGS=-stdlib=libc++ \
            "-DCMAKE_IGNORE_PREFIX_PATH=/usr;/;/usr/local"
    )
    compare_hashes build/libcxx/bin/piccolo
}

# It has none of the optional libraries.
test_aarch64() {
    # shellcheck disable=SC2154 # the list is that of dev
    need "${build_packages[@]}" g++-aarch64-linux-gnu qemu-user
    build_with aarch64 -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_CXX_COMPILER=aarch64-linux-gnu-g++ \
        -DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=ON
    compare_hashes qemu-aarch64 -L /usr/aarch64-linux-gnu build/aarch64/bin/piccolo
}
