piccolo_test(scenario_tests
  SOURCES
    docs_test.cpp
    errors_test.cpp
    loading_test.cpp
    mutation_test.cpp
    reading_test.cpp
    round_trip_test.cpp
    shipped_test.cpp
    worlds.cpp
  LIBRARIES piccolo::echo_world piccolo::program_file
  COST 40
  PIECES
    PIECE loading_test.cpp)
target_compile_definitions(scenario_tests PRIVATE PICCOLO_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
