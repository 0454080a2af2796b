# What Piccolo needs from conda-forge. On a system without apt, ./dev installs this in build/environment.
# The store and piccolo-run also need libraries of the system: see docs/start/install.md.
name: piccolo
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx
  - cmake
  - ninja
  - python
  - cli11
  - elfutils
  - fmt
  - libarchive
  - libboost-devel
  - libfyaml
  - libnghttp2
  - nlohmann_json
  - openssl=3
  - spdlog
  - tomlplusplus
  - xxhash
  # for the tests
  - catch2
  - curl
  - rapidcheck
