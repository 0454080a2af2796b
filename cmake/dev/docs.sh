# shellcheck shell=bash
# shellcheck disable=SC2154 # caller_directory is that of dev
# `./dev docs`. `dev` reads this file. It uses Debian's Python, because only that has Debian's modules.

build_site() {
    need mkdocs doxygen python3-markdown-it python3-pygments
    rm -rf build/site
    /usr/bin/python3 -B cmake/site/build_site.py build/site
    echo "dev: open $PWD/build/site/index.html"
}

# The pages that tests/docs/CMakeLists.txt gives to run_page.py, one in each line.
tested_pages() {
    ctest --test-dir build/release/tests/docs --show-only=json-v1 |
        jq -r '.tests[] | .command // [] | select(any(endswith("/run_page.py"))) | last'
}

generate_pages() {
    build_product kernel_reference
    # Writes another file first, so that a failure leaves the page intact.
    build/release/bin/kernel_reference >build/system-calls.md
    mv build/system-calls.md docs/reference/system-calls.md
    /usr/bin/python3 -B tests/cli/commands_page.py --update "$PWD/build/release/bin/piccolo"
    /usr/bin/python3 -B tests/docs/tables.py --update "$PWD/build/release/bin/piccolo"
}

# update_pages [PAGE...]
update_pages() {
    local page path pages=() failed=()
    for page in "$@"; do
        path=$(cd "$caller_directory" && realpath -m -- "$page")
        [[ -f $path && $path == *.md ]] || die "'$page' is not a Markdown file: ./dev docs update docs/guide/lint.md"
        pages+=("$path")
    done
    [[ $(uname -m) == x86_64 ]] || die "'docs update' needs x86-64, because the pages use 'piccolo run'"
    build_tests docs # also installs the programs that the pages run
    install_product "$PWD/build/prefix"
    generate_pages
    (($#)) || mapfile -t pages < <(tested_pages)
    ((${#pages[@]})) || die "build/release has no tests of pages"
    # Runs one page at a time, because their servers share ports. The compiler and generator are those of the tests.
    for page in "${pages[@]}"; do
        CXX=g++ CMAKE_GENERATOR=Ninja /usr/bin/python3 -B tests/docs/run_page.py --update build/prefix "$page" ||
            failed+=("${page#"$PWD"/}")
    done
    ((${#failed[@]} == 0)) || die "these pages failed (see above): ${failed[*]}"
    echo "dev: the pages are up to date; read the changes with git diff"
}

# docs [update [PAGE...]]
docs() {
    case ${1:-} in
        "") build_site ;;
        update) update_pages "${@:2}" ;;
        *) die "'docs' takes 'update [PAGE...]' or nothing: ./dev help" ;;
    esac
}
