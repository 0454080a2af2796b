# The gate, for each push and pull request, and before a release.
name: gate
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  gate:
    timeout-minutes: 90
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev # tests use network namespaces, loop devices and FUSE
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the lint compares with an earlier commit
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: cmake/dev/install_toolchain
      - run: .ci/run
