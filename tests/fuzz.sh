#!/usr/bin/env bash
# fuzz.sh BUILD OPTION...: runs each fuzzer of a build tree on its corpus, with these options of libFuzzer.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
build=$1 options=("${@:2}")

# fuzz NAME PROGRAM [OPTION]
fuzz() {
    local corpus=$build/corpus/$1
    mkdir -p "$corpus"
    [[ ! -d tests/run/$1_corpus ]] || cp -r "tests/run/$1_corpus/." "$corpus"
    if "${@:2}" "${options[@]}" -timeout=10 "-artifact_prefix=$build/$1-" "$corpus" >"$corpus.log" 2>&1; then
        echo "$1: $(tail -n 1 "$corpus.log")"
    else
        tail -n 80 "$corpus.log"
        echo "FAILED: the fuzzer $1"
        return 1
    fi
}

mkdir -p "$build/corpus"
tests/images/write_corpus.py "$build/corpus/image"
for source in tests/*/*_fuzzer.cpp; do
    name=$(basename "$source" _fuzzer.cpp)
    [[ $name == store ]] || fuzz "$name" "$build/bin/${name}_fuzzer"
done
parsers=$("$build/bin/store_fuzzer")
for name in $parsers; do fuzz "store-$name" "$build/bin/store_fuzzer" "--$name"; done
