piccolo_test(zoo_tests
  SOURCES zoo_test.cpp
  LIBRARIES piccolo::zoo)

# `canary` checks that a campaign still finds the bug of a broken world. `twins` runs each correct twin; so do the long tests
# `campaigns` and `twins`, with more seeds.
add_test(NAME zoo:canary COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/canary.py $<TARGET_FILE:zoo>)
add_test(NAME zoo:twins COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/twins.py $<TARGET_FILE:zoo> 1..300 --strict)
set_tests_properties("zoo:canary" PROPERTIES LABELS zoo TIMEOUT 300)
set_tests_properties("zoo:twins" PROPERTIES LABELS zoo TIMEOUT 600)
if(PICCOLO_SANITIZE)
  set_tests_properties("zoo:twins" PROPERTIES TIMEOUT 3600)
endif()
