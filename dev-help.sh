# shellcheck shell=bash
# shellcheck disable=SC2154 # the lists of components and presets are those of dev
# The text of `./dev help`. `dev` reads this file. tests/harness/dev_help_test.py checks that it is complete, and fits in 100 columns.

word_list() { fold -s -w 70 <<<"$1" | sed 's/ *$//; s/^/                             /'; }

usage() {
    cat <<TEXT
Usage: ./dev COMMAND [ARGUMENT...]

Builds and tests Piccolo in build/. Each command installs the Debian packages that it lacks, as root
or with sudo. Commands marked (root) need root; those marked (conda) need micromamba.

Every day:
  run                      show two real nodes, their simulation, the replay of a planted bug, and a
                           write that Redis loses; replaces build/demo
  test [COMPONENT...]      build and run the tests of these components with g++. By default:
$(word_list "$(components_except "${second_tier[@]}" | xargs)")
  test --rest | --all      the tests of the other components, or all tests. The others are:
$(word_list "${second_tier[*]}")
  lint [--all]             check the project's rules, links and formatting, and run the linters on
                           the files that have changed since they last passed, or on all files
  build [PRESET]           build a CMake preset (default: dev): ${presets[*]}
  examples                 build the examples in build/release/bin, without the tests
  install [DIR]            install the programs and libraries in DIR (default: /usr/local)
  setup                    install all Debian packages that .ci/run needs
  clean                    remove build/
  help                     print this help

The other steps of CI (.ci/run):
  budget [--update]        compare instruction counts with bench/budget; --update saves new counts
  lint-workflows           check the GitHub workflows with actionlint (conda)
  test-long --next         run the slice of the long checks that has waited longest. The slices:
$(word_list "${slices[*]}")
  test-long [NAME...]      run these long checks. By default, all slices and also (root, conda):
$(word_list "${beyond_ci[*]}")

Sanitizers:
  test-sanitizers          run all but the slow tests with clang++ under ASan and UBSan, and compare
                           trace hashes with those of g++
  test-threads             run the tests of real sockets, files and nodes under ThreadSanitizer

Packages and platforms:
  package [tarball]        build the tarball and Debian packages in build/packages, or the tarball
  test-install [HOW]       use Piccolo on an empty Debian. HOW is 'packages' (with the tarball) or
                           'fetch' (FetchContent); by default, both (root)
  test-debian13 [COMMAND]  run a command of ./dev on a Debian 13 in build/debian13. By default: run,
                           test and test-install, then compare trace hashes with this Debian (root)

Long tests of the simulator:
  gallery [CASE...]        find the bugs of docs/results/bugs.md, and run their controls; --replay
                           only replays the repro files, and --update writes them again
  test-bundles [CASE...]   replay a bundle of each gallery case on an empty Debian 12 and 13 (root)
  test-cpython [MODULE...] run CPython's tests of system calls on the simulated kernel (root)
  test-programs            run campaigns of the servers in examples/programs; some of the packages
                           that it installs start a service (conda)
  test-compose [DIR...]    compare how Piccolo and docker-compose read these Compose projects, or
                           random ones (conda)
  test-services            find and fix the bug of examples/shop, and run examples/suites
  test-slurm               start Slurm on this machine, and run a sharded campaign on it (root)
  fuzz [SECONDS]           run each fuzzer for SECONDS (default: 60): check lines, images, Compose
                           files, protocol decoders, and each parser of the store

Long tests of the store:
  test-store [SECONDS]     inject faults into real members, then cut the power of their disks; each
                           part runs for SECONDS (default: 60) (root)
  test-upgrade             upgrade a store of each release member by member, under faults
  test-clients             use Redis libraries on a real and a simulated store that fails (conda)
  explore [--planted]      search the states of the consensus code for bugs, with 2 GB of memory;
                           --planted checks that the search finds known bugs
  demonstration            show a missing sync that a 'kill -9' test does not find, and the tests
                           that do: docs/internals/store-tests.md (root)

Benchmarks of speed:
  bench [NAME...]          run all microbenchmarks, or those whose names contain NAME; --json FILE
  bench memory             memory of a world, and whether it grows; --seeds COUNT, --json FILE
  bench headers            compile time of the public headers; --json FILE; with --package PREFIX,
                           that of a new project
  bench flame              draw flame graphs into docs/images
  bench posix              CPU time of etcd and Redis in the simulator and on Linux
  bench servers            the same for PostgreSQL and RabbitMQ, and the cost of preemptions; run
                           test-programs first
  bench compare BIN [WORKLOAD...]
                           CPU time of campaigns, shrinking and regression tests, compared with the
                           release whose programs are in the directory BIN; --help has the options
  bench images             cost of importing an image, and of seeds that use it
  bench service            CPU time of RPC, HTTP on the bridge and simulated TLS; --turns COUNT
  bench store              compare the store with etcd and Redis, and measure its longest pause

Benchmarks of finding and shrinking bugs:
  bench blind [BUG...]     CPU time until default faults find each bug in an unchanged program
  bench planted [BUG...]   CPU time until the store's campaign finds each planted bug
  bench races [BUG...]     seeds and CPU time until 'piccolo stress' finds each concurrency bug
  bench detection [BUG...] CPU time until a default campaign finds each bug of the zoo and the node
  bench zoo [BUG...]       seeds until each bug of the zoo is found, by task order and swarm testing
  bench shrink [BUG...]    how small each failure of the zoo becomes, and how long shrinking takes
  bench explanations [CASE...]
                           how many explanations of known bugs name the cause and blame nothing
                           else; --bin DIR measures another build
  bench edits [CASE...]    how many repro files still fail after edits that fix nothing; a CASE can
                           also be a group: gallery, zoo or races

Comparisons of the simulator with Linux:
  bench fidelity           compare the simulated TCP with that of this machine's kernel (root)
  bench crashes            compare the simulated disk with ext4 and XFS after power losses, and add
                           new states to tests/storage/recorded_states.tsv (root)

Examples:
  ./dev test config        build and run the tests of one small component
  ./dev install ~/.local   install without root

CONTRIBUTING.md says which long tests to run after which change.
TEXT
}
