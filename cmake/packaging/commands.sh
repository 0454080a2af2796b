# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of packages are those of dev
# The commands of `./dev` that build and test what users install. `dev` reads this file, and provides `need`, `as_root` and `die`.

tarball() {
    need patchelf libzstd-dev
    build_product
    [[ $(uname -m) != x86_64 ]] || build_product piccolo-run-portable
    cmake/packaging/tarball build/release build/packages
}

debian_packages() {
    need "${package_packages[@]}"
    rm -f build/packages/*.deb
    (umask 022 && cpack --config build/release/CPackConfig.cmake -B build/packages)
    rm -rf build/packages/_CPack_Packages
    lintian --allow-root --fail-on error build/packages/*.deb
    printf 'dev: install them with: apt-get install'
    printf ' ./%s' build/packages/*.deb
    echo
}

# package [tarball]
package() {
    [[ ${1:-tarball} == tarball ]] || die "package takes 'tarball' or nothing: ./dev help"
    tarball
    (($# > 0)) || debian_packages
}

# test_install [packages | fetch]
test_install() {
    [[ $* =~ ^(packages|fetch|)$ ]] || die "the long test 'install' takes 'packages', 'fetch' or nothing"
    need debootstrap git
    if [[ ${1:-} != fetch ]]; then
        tarball
        debian_packages
        as_root tests/install/empty_debian packages build/packages/*.deb
        as_root tests/install/empty_debian tarball build/packages/*.tar.gz
    fi
    [[ ${1:-} == packages ]] || as_root tests/install/empty_debian fetch
}

test_conda() {
    local work=$PWD/build/conda-package page
    need python3-markdown-it
    rm -rf "$work"
    conda_create "$work/builder" rattler-build
    "$work/builder/bin/rattler-build" build --recipe cmake/packaging/conda --output-dir "$work/channel"
    conda_create "$work/user" --channel "$work/channel" piccolo gxx cmake make rapidcheck
    for page in start/{install,echo-cluster,first-world,real-nodes,write-ahead-log} guide/property-tests; do
        PATH=$work/user/bin:$PATH /usr/bin/python3 -B tests/docs/run_page.py "$work/user" "docs/$page.md"
    done
}

# test_bundles [CASE...]
test_bundles() {
    need debootstrap
    tarball
    rm -rf build/bundles
    test_gallery --bundles build/bundles "$@"
    local suite
    for suite in bookworm trixie; do
        as_root env SUITE=$suite tests/install/empty_debian tarball build/packages/*.tar.gz build/bundles/*
    done
}

# Debian has no actionlint.
lint_workflows() {
    need shellcheck
    if [[ ! -x build/actionlint/bin/actionlint ]]; then
        command -v micromamba >/dev/null || die "lint-workflows gets actionlint from conda-forge: install micromamba"
        micromamba create -y -q -p "$PWD/build/actionlint" -c conda-forge actionlint
    fi
    build/actionlint/bin/actionlint .github/workflows/*.yml deploy/github/workflow.yml
    echo "dev: actionlint has no findings"
}
