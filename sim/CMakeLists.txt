# The scenarios are part of the library, so that programs find them in any directory.
file(GLOB scenarios CONFIGURE_DEPENDS scenarios/*.toml)
list(SORT scenarios)
set(built_in ${CMAKE_CURRENT_BINARY_DIR}/built_in_scenarios.cpp)
set(embed ${CMAKE_CURRENT_SOURCE_DIR}/cmake/embed_scenarios.cmake)
add_custom_command(OUTPUT ${built_in}
  COMMAND ${CMAKE_COMMAND} -D "SCENARIOS=${scenarios}" -D "OUTPUT=${built_in}" -P ${embed}
  DEPENDS ${scenarios} ${embed} VERBATIM)

include(cmake/check_keywords.cmake)
include(cmake/report_pages.cmake)

# Each module comes after those that it imports.
set(gdb_modules gdb calls images programs tasks session)
list(TRANSFORM gdb_modules REPLACE "(.+)" "${CMAKE_CURRENT_SOURCE_DIR}/gdb/piccolo_\\1.py")
set(gdb_script ${CMAKE_CURRENT_BINARY_DIR}/gdb_script.cpp)
set(embed_gdb ${CMAKE_CURRENT_SOURCE_DIR}/cmake/embed_gdb_script.cmake)
add_custom_command(OUTPUT ${gdb_script}
  COMMAND ${CMAKE_COMMAND} -D "MODULES=${gdb_modules}" -D "OUTPUT=${gdb_script}" -P ${embed_gdb}
  DEPENDS ${gdb_modules} ${embed_gdb} VERBATIM)

# Part of this library, because the programs that need them may link no other.
file(GLOB fallbacks ${PROJECT_SOURCE_DIR}/compat/frameworks/*.cpp)

piccolo_component(sim
  SOURCES ${built_in} ${report_pages} ${gdb_script} ${fallbacks}
  DEPENDS piccolo::config piccolo::net_sim
  PRIVATE_DEPENDS piccolo::os Threads::Threads
  BUILD_DEPENDS CLI11::CLI11 nlohmann_json::nlohmann_json)
piccolo_use_boost(piccolo_sim)
target_include_directories(piccolo_sim PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
# The wire format is only headers, so a simulation need not link piccolo::rpc.
target_include_directories(piccolo_sim PRIVATE ${PROJECT_SOURCE_DIR}/service/rpc/include)
target_compile_definitions(piccolo_sim PRIVATE PICCOLO_VERSION="${PROJECT_VERSION}")

# The directories of each unit. Few units compile faster, as each instantiates the same templates.
set(pieces)
foreach(directories IN ITEMS "faults;workers;search" secrets run check trace trace/traffic "scenario;results;command")
  list(TRANSFORM directories REPLACE ".+" "src/\\0/*.cpp")
  file(GLOB_RECURSE sources ${directories})
  list(APPEND pieces PIECE ${sources})
  if(directories STREQUAL "src/run/*.cpp")
    list(APPEND pieces ${fallbacks})
  endif()
endforeach()
# Only programs that call `check` may link the code that runs before `main`.
piccolo_in_pieces(piccolo_sim ${pieces} PIECE src/command/stepper.cpp src/results/when_report.cpp src/trace/export/tcp_bytes.cpp
  PIECE src/command/in_test/check.cpp src/command/in_test/restart.cpp
  PIECE src/command/args.cpp)  # CLI11, which an edit of a command need not compile again
piccolo_link_optional(sim nghttp2 piccolo_nghttp2 src/trace/traffic/hpack.cpp)
# Generated sources are long and only exist after a build. clang-tidy does not check them.
set_source_files_properties(${built_in} ${report_pages} ${gdb_script} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# In a campaign, these run once for a seed or for a command, and not for each event.
file(GLOB_RECURSE per_seed src/faults/*.cpp src/workers/*.cpp src/search/*.cpp src/trace/*.cpp)
piccolo_optimise_less(piccolo_sim RELEASE -O1 UNITS_OF ${per_seed})
file(GLOB_RECURSE per_command src/command/*.cpp src/trace/export/tcp_bytes.cpp src/scenario/*.cpp src/results/*.cpp)
piccolo_optimise_less(piccolo_sim RELEASE -Og UNITS_OF ${per_command})
