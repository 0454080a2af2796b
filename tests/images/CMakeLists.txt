# Importing, pulling and running images, which the tests build from this machine's packages.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

target_include_directories(run_tests PRIVATE ${PROJECT_SOURCE_DIR}/programs/image/src)
target_link_libraries(run_tests PRIVATE piccolo::image)

# Some cases limit the address space, and a sanitizer makes existing programs too slow.
if(NOT PICCOLO_SANITIZE)
  add_executable(list_image list_image.cpp)
  target_link_libraries(list_image PRIVATE piccolo_options piccolo::image piccolo::os piccolo::core)
  foreach(name layers formats bad_images cache pull sections containers running)
    add_test(NAME "images:${name}"
      COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:piccolo-run>)
    set_tests_properties("images:${name}" PROPERTIES LABELS cli TIMEOUT 600 COST 10
      ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cli:${PROJECT_SOURCE_DIR}/tests/run;LIST_IMAGE=$<TARGET_FILE:list_image>")
  endforeach()
else()
  piccolo_left_out("images" ${needs_plain_build})
endif()

piccolo_fuzzer(image SOURCES any_image.cpp image_fuzzer.cpp LIBRARIES piccolo::image piccolo::config INCLUDES programs/image/src)
