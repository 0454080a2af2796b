find_package(fmt REQUIRED)
piccolo_test(determinism_tests
  SOURCES
    campaign_test.cpp
    outcome.cpp
    repeat_test.cpp
    scrambled_heap.cpp
    slices_test.cpp
    threads_test.cpp
  LIBRARIES piccolo::echo_world fmt::fmt
  LABELS determinism
  COST 60)
if(PICCOLO_SANITIZE)
  target_compile_definitions(determinism_tests PRIVATE PICCOLO_SANITIZED)
endif()
