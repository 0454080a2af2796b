find_package(Python3 REQUIRED COMPONENTS Interpreter)
find_package(nlohmann_json REQUIRED)
find_package(fmt REQUIRED)

piccolo_test(page_tests
  SOURCES campaign_page_test.cpp page_data.cpp run_page_test.cpp
  LIBRARIES piccolo::node_world fmt::fmt nlohmann_json::nlohmann_json)

# A world whose names and log lines contain HTML.
add_executable(page_intruder intruder.cpp)
target_link_libraries(page_intruder PRIVATE piccolo_options piccolo::sim)

# Runs in a headless Chromium.
if(TARGET zoo)
  set(run_program "")
  if(TARGET piccolo-run)
    set(run_program $<TARGET_FILE:piccolo-run>)
  endif()
  add_test(NAME page:chromium
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/chromium.py
      $<TARGET_FILE:piccolo> $<TARGET_FILE:zoo> $<TARGET_FILE:page_intruder> ${CMAKE_CURRENT_BINARY_DIR} ${run_program})
  set_tests_properties(page:chromium PROPERTIES LABELS page TIMEOUT 600 COST 100 SKIP_RETURN_CODE ${skip_code})
else()
  piccolo_left_out("page:chromium" ${needs_examples})
endif()
add_test(NAME page:cli
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/report_test.py $<TARGET_FILE:piccolo>)
set_tests_properties(page:cli PROPERTIES LABELS page TIMEOUT 300 SKIP_RETURN_CODE ${skip_code})
