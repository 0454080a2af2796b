# shellcheck shell=bash
# For the scripts of cases.toml.

compile() {
    g++ -std=c++23 -isystem "$PREFIX/include" "$@"
}

# cmake_project DIRECTORY builds it in build/.
cmake_project() {
    cmake -S "$1" -B build -G Ninja "-Dpiccolo_ROOT=$PREFIX"
    cmake --build build --parallel 1
}

# world SOURCE builds ./world.
world() {
    cat >CMakeLists.txt <<END
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
find_package(piccolo 0.3 REQUIRED COMPONENTS sim net_real)
add_executable(world "$1")
target_link_libraries(world PRIVATE piccolo::sim piccolo::net_real)
END
    cmake_project .
    mv build/world .
}

# compile_user_of LIBRARY makes ~/LIBRARY.o from its row of uses.txt, once for each installed copy.
compile_user_of() {
    [[ ! -e ~/$1.o ]] || return 0
    local header code
    read -r _ header code < <(grep "^$1 " uses.txt)
    printf '#include <piccolo/%s>\nusing namespace piccolo;\n%s\nint main() {}\n' "$header" "$code" | compile -xc++ -c - -o ~/"$1.o"
}

# link_line LIBRARY 'LIBRARIES OF PICCOLO' OTHER_LIBRARY... links a program in two ways: by names in a group, and by paths in order.
link_line() {
    local own paths
    read -ra own <<<"$2"
    paths=("${own[@]/#/$PREFIX/lib/libpiccolo_}")
    compile_user_of "$1"
    g++ ~/"$1.o" -L"$PREFIX/lib" -Wl,--start-group "${own[@]/#/-lpiccolo_}" -Wl,--end-group "${@:3}"
    g++ ~/"$1.o" "${paths[@]/%/.a}" "${@:3}"
    ./a.out
}

pkg_config() {
    PKG_CONFIG_PATH=$PREFIX/lib/pkgconfig pkg-config "$@"
}

link_with_pkg_config() {
    local flags
    flags=$(pkg_config --libs "piccolo-$1")
    compile_user_of "$1"
    xargs g++ ~/"$1.o" <<<"$flags"
    ./a.out
}

# campaign FILE SEEDS [OPTION...] has the default faults.
campaign() {
    piccolo run -f "$1" --seeds "1..$2" --jobs 1 "${@:3}"
}

store_load() {
    PYTHONPATH=$COMPAT python3 store_loads.py "Loads.test_$1"
}
