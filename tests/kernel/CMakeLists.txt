# The simulated kernel, compared with Linux: see case.hpp.
file(GLOB cases CONFIGURE_DEPENDS cases/*.cpp)
add_executable(kernel_cases case.cpp ${cases})
# Each of these families has its own header of helpers, and their names overlap.
set(pieces)
foreach(family IN ITEMS "container|fs_" io_ memory_ net_ process_)
  set(piece ${cases})
  list(FILTER piece INCLUDE REGEX "/(${family})[^/]*$")
  list(APPEND pieces PIECE ${piece})
endforeach()
piccolo_in_pieces(kernel_cases ${pieces})
target_include_directories(kernel_cases PRIVATE .)
target_link_libraries(kernel_cases PRIVATE piccolo_options Threads::Threads)
# Cases pass invalid arguments on purpose.
target_compile_options(kernel_cases PRIVATE -O0 -g -fno-sanitize=all -Wno-unused-result -Wno-nonnull)
target_link_options(kernel_cases PRIVATE -fno-sanitize=all)
target_precompile_headers(kernel_cases PRIVATE case.hpp)

add_executable(kernel_compare compare.cpp on_linux.cpp sandbox.cpp)
piccolo_in_pieces(kernel_compare)
target_include_directories(kernel_compare PRIVATE .. ${PROJECT_SOURCE_DIR}/programs/posix/src)
target_link_libraries(kernel_compare PRIVATE piccolo_options piccolo::os piccolo::posix fmt::fmt)
target_compile_options(kernel_compare PRIVATE -O0)
target_compile_definitions(kernel_compare PRIVATE PICCOLO_CASES="$<TARGET_FILE:kernel_cases>")
add_dependencies(kernel_compare kernel_cases)

add_executable(kernel_reference reference.cpp)
target_include_directories(kernel_reference PRIVATE ${PROJECT_SOURCE_DIR}/programs/posix/src)
target_link_libraries(kernel_reference PRIVATE piccolo_options piccolo::posix fmt::fmt)
target_compile_options(kernel_reference PRIVATE -O0)
piccolo_command_test("kernel:the reference page is up to date"
  COMMAND sh -c "\"$0\" | diff \"$1\" - && echo equal" $<TARGET_FILE:kernel_reference> ${PROJECT_SOURCE_DIR}/docs/reference/system-calls.md
  EXIT_CODE 0 OUTPUT "^equal")

foreach(file IN LISTS cases)
  get_filename_component(name ${file} NAME_WE)
  if(name MATCHES "_programs$")  # no cases, only programs for other tests
    continue()
  endif()
  piccolo_command_test("kernel:${name}" COMMAND kernel_compare ${name} EXIT_CODE 0 OUTPUT "(^|\n)0 of [1-9][0-9]* cases differ")
endforeach()
piccolo_command_test("kernel:each complete call is compared with Linux" COMMAND kernel_compare --coverage
  EXIT_CODE 0 OUTPUT "(^|\n)0 of [1-9][0-9]* complete calls")
