# The long tests: weekly, and before a release also those of other platforms. Each has a job of its own, because together they can
# exceed the time limit of one.
name: long
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        env:
          TIER: ${{ github.event_name == 'schedule' && '--matching' || '--release' }}
        run: echo "names=$(./dev test-long --list "$TIER")" >>"$GITHUB_OUTPUT"
  test:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev # tests use network namespaces, loop devices and FUSE
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # some tests build earlier releases
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: cmake/dev/install_toolchain
      - run: ./dev test-long ${{ matrix.name }}
