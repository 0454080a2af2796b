# shellcheck shell=bash
# Dependencies from conda-forge, for systems without apt. `dev` reads this file, and provides `die`.

conda_program() { command -v micromamba || command -v mamba || command -v conda; }

# conda_create PREFIX PACKAGE...
conda_create() {
    local conda
    conda=$(conda_program) || die "found neither micromamba nor conda: install one of them"
    "$conda" create --yes --quiet --override-channels --prefix "$@" --channel conda-forge
}

# Installs environment.yml, unless build/environment has it already, and uses it for all later commands.
use_conda_environment() {
    local prefix=$PWD/build/environment conda
    [[ $PATH != *"$prefix/bin:"* ]] || return 0
    if [[ ! -f $prefix/environment.yml || $(<environment.yml) != "$(<"$prefix/environment.yml")" ]]; then
        conda=$(conda_program) || die "found neither micromamba nor conda: install one of them"
        echo "dev: installing environment.yml in build/environment"
        rm -rf "$prefix"
        "$conda" env create --yes --quiet --prefix "$prefix" --file environment.yml ||
            die "$conda could not install environment.yml (see above)"
        cp environment.yml "$prefix"
    fi
    export PATH=$prefix/bin:$PATH CMAKE_PREFIX_PATH=$prefix${CMAKE_PREFIX_PATH:+:$CMAKE_PREFIX_PATH}
}

# With these tools, CMake names the libraries that are missing.
need_without_apt() {
    local program absent=()
    # A tree that was configured with the libraries of the system keeps them.
    if [[ -d build/environment || ! -f build/release/build.ninja ]] && conda_program >/dev/null; then use_conda_environment; fi
    for program in g++ cmake ninja python3; do command -v "$program" >/dev/null || absent+=("$program"); done
    ((${#absent[@]} == 0)) ||
        die "not found: ${absent[*]}. Install micromamba or conda, or else these and the libraries of environment.yml"
}
