# The scenarios are part of the library, so that programs find them in any directory.
file(GLOB scenarios CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/*.toml)
list(SORT scenarios)
set(built_in ${CMAKE_CURRENT_BINARY_DIR}/built_in_scenarios.cpp)
set(embed ${CMAKE_CURRENT_SOURCE_DIR}/cmake/embed_scenarios.cmake)
add_custom_command(OUTPUT ${built_in}
  COMMAND ${CMAKE_COMMAND} -D "SCENARIOS=${scenarios}" -D "OUTPUT=${built_in}" -P ${embed}
  DEPENDS ${scenarios} ${embed} VERBATIM)

include(cmake/report_pages.cmake)

piccolo_component(sim
  SOURCES ${built_in} ${report_pages}
  DEPENDS piccolo::net_sim
  PRIVATE_DEPENDS piccolo::config Threads::Threads
  BUILD_DEPENDS CLI11::CLI11 nlohmann_json::nlohmann_json)
piccolo_in_pieces(piccolo_sim 12)
# The exports use another `Json`.
file(GLOB apart RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} src/trace/export/*.cpp)
# write.cpp and worker_messages.cpp both have a class `Writer`.
list(APPEND apart src/run/scenario/write.cpp)
list(TRANSFORM apart PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
# Generated sources are long and only exist after a build. clang-tidy does not check them.
set_source_files_properties(${apart} ${built_in} ${report_pages} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
