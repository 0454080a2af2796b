# A tag such as v0.3.0 builds the tarball and the Debian packages, tries the action with them, and publishes them as a release
# if the gate and the long tests pass too.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  gate:
    uses: ./.github/workflows/gate.yml
  long:
    uses: ./.github/workflows/long.yml
  build:
    strategy:
      matrix:
        debian: [12, 13]
    runs-on: ubuntu-latest
    container: debian:${{ matrix.debian }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: cmake/dev/install_toolchain
      - run: ./dev package
      - run: cmake/packaging/collect_release "$GITHUB_REF_NAME" build/packages release
      - uses: actions/upload-artifact@v4
        with:
          name: debian-${{ matrix.debian }}
          path: release
  try:
    needs: build
    runs-on: ubuntu-22.04
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: debian-12
          path: release
      - run: mv release/*.tar.gz piccolo.tar.gz
      - uses: ./
        with:
          tarball: piccolo.tar.gz
          file: examples/gallery/in-place-edit/control.toml
  publish:
    needs: [gate, long, try]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          pattern: debian-*
          merge-multiple: true
          path: release
      - run: cmake/packaging/publish_release "$GITHUB_REF_NAME" release
        env:
          GH_TOKEN: ${{ github.token }}
