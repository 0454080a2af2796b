piccolo_component(programs
  DEPENDS piccolo::posix piccolo::sim
  PRIVATE_DEPENDS piccolo::os piccolo::program_file Threads::Threads
  BUILD_DEPENDS nlohmann_json::nlohmann_json)
piccolo_link_optional(programs expat piccolo_expat src/output/junit_file.cpp)
piccolo_link_optional(programs OpenSSL OpenSSL::Crypto src/health/certificate_validity.cpp)
target_include_directories(piccolo_programs PRIVATE file/src ${PROJECT_SOURCE_DIR}/sim/src)
target_compile_definitions(piccolo_programs PRIVATE PICCOLO_VERSION="${PROJECT_VERSION}")
piccolo_in_pieces(piccolo_programs PIECE src/checks/linearize.cpp)
# All but the search for a linearization runs once for a process or a printed line.
piccolo_optimise_less(piccolo_programs RELEASE -Og)
piccolo_optimise_less(piccolo_programs RELEASE -O2 UNITS_OF src/checks/linearize.cpp)
# `sim` only has a weak reference to it, which takes nothing from a static library.
target_link_options(piccolo_programs INTERFACE "LINKER:--undefined=piccolo_check_executables")
