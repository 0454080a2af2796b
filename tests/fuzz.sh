#!/usr/bin/env bash
# fuzz.sh BUILD "NAME..." OPTION...: runs these fuzzers of a build tree on their corpora, with these options of libFuzzer.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
build=$1 names=$2 options=("${@:3}")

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
for name in $names; do
    [[ $name != image ]] || tests/images/write_corpus.py "$build/corpus/image"
    if [[ $name == store ]]; then
        parsers=$("$build/bin/store_fuzzer")
        for parser in $parsers; do fuzz "store-$parser" "$build/bin/store_fuzzer" "--$parser"; done
    else
        fuzz "$name" "$build/bin/${name}_fuzzer"
    fi
done
