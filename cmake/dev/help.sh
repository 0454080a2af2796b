# shellcheck shell=bash
# The text of `./dev help`. `dev` reads this file. tests/harness/dev_help_test.py checks that it is complete, and fits on one screen.

usage() {
    cat <<TEXT
Usage: ./dev COMMAND [ARGUMENT...]
Builds in build/, and installs missing Debian packages, as root or with sudo.
  run                  show real nodes, their simulation, and a bug of Redis
  install [DIR]        install programs and libraries (default: /usr/local)
  examples             build the examples in build/release/bin
  package [tarball]    build the tarball and Debian packages in build/packages
  docs                 build the manual and the API reference in build/site;
                       update [PAGE...]: refresh outputs and generated pages

  test [COMPONENT...]  run the first tier of the tests, or these components of
                       tests/components.txt; --rest: the second tier;
                       --all: both, and the slow tests that they leave out
  lint [--all]         run the linters; with --all, also on unchanged files
  sanitize [KIND]      test with the sanitizers 'address', 'thread', or both
  budget [--update]    compare instruction counts with bench/budget
  test-long [NAME...]  run tests that the gate leaves out; --help lists them
  bench GROUP          measure micro, speed, bugs, store or linux; see --help

  build [WHAT]         benchmarks, or a preset, such as dev, release or asan
  setup                install all packages that the gate, .ci/run, needs
  clean                remove build/

Examples: ./dev test config    ./dev install ~/.local    ./dev test-long store
TEXT
}
