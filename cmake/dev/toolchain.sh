# shellcheck shell=bash
# The versions of the tools that Debian's packages are too old for. `dev` reads this file, and provides `die` and `need`.

# need_version PROGRAM MINIMUM OPTION: the option makes the program print its version.
need_version() {
    local found="it is not in PATH" version
    if command -v "$1" >/dev/null; then
        version=$("$1" "$3" | grep -oE -m 1 '[0-9]+(\.[0-9]+)*' | head -n 1) || true
        ! printf '%s\n' "$2" "$version" | sort --version-sort --check=quiet || return 0
        found="$(command -v "$1") is version ${version:-unknown}"
    fi
    die "Piccolo needs $1 $2 or later, but $found. Put a newer one first in PATH, or see docs/start/install.md#the-toolchain"
}

need_toolchain() {
    need_version g++ 16 -dumpfullversion
    need_version cmake 4.4 --version
}

need_node() { need_version node 26 --version; }

# The gallery and the benchmarks run old programs with Debian's PATH, so that their results do not depend on the machine.
need_debian_node() {
    need_node
    [[ -x /usr/bin/node ]] || need nodejs
}
