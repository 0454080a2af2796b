# The framework and the program piccolo. conda-forge lacks libraries that the store, piccolo-run and report pages need.
# `./dev test-long conda` builds and tests this recipe.
package:
  name: piccolo
  version: 0.8.0

source:
  path: ../../..

build:
  skip: not linux
  script:
    - cmake -S . -B build -G Ninja $CMAKE_ARGS "-DCMAKE_INSTALL_PREFIX=$PREFIX" -DCMAKE_INSTALL_LIBDIR=lib
    - cmake --build build --parallel "$CPU_COUNT"
    - cmake --install build

requirements:
  build:
    - ${{ compiler('cxx') }}
    - ${{ stdlib('c') }}
    - cmake >=4.4
    - ninja
    - python
  host:
    - cli11
    - elfutils
    - fmt
    - libboost-headers >=1.81,<1.94
    - libnghttp2
    - nlohmann_json
    - openssl 3.*
    - spdlog >=1.15
    - tomlplusplus
    - xxhash
  run:
    - tomlplusplus
  ignore_run_exports:
    from_package:
      - xxhash

tests:
  - script:
      - test "$(piccolo --version)" = "piccolo $PKG_VERSION"
      - piccolo sim --seeds 1..20

about:
  summary: A networking framework for C++, with a deterministic simulator that injects faults
  license: Apache-2.0
  license_file: LICENSE
