# What Piccolo needs from conda-forge. On a system without apt, ./dev installs this in build/environment.
# The store and piccolo-run also need libraries of the system: see docs/start/install.md.
name: piccolo
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx>=16
  - binutils
  - cmake>=4.4
  - ninja
  - python
  - cli11
  - elfutils
  - expat
  - fmt
  - libarchive
  - libboost-devel>=1.81,<1.94
  - libfyaml
  - libnghttp2
  - nlohmann_json
  - openssl=3
  - spdlog>=1.15
  - tomlplusplus
  - xxhash
  # for the tests
  - catch2>=3
  - curl
  - nodejs>=26
  - rapidcheck
