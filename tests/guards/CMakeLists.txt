piccolo_test(guard_tests
  SOURCES ../unit/death.cpp guard_test.cpp interpose.cpp offences_test.cpp
  LIBRARIES piccolo::echo_world ${CMAKE_DL_LIBS})
# Shared libraries then use the functions of the executable instead of those of the C library.
set_target_properties(guard_tests PROPERTIES ENABLE_EXPORTS ON)

add_executable(wayward_worlds wayward_worlds.cpp)
target_link_libraries(wayward_worlds PRIVATE piccolo_options piccolo::sim)
target_compile_options(wayward_worlds PRIVATE -O0)
set(classes Exceptions)
if(TARGET piccolo_posix AND NOT PICCOLO_SANITIZE MATCHES thread)
  target_link_libraries(wayward_worlds PRIVATE piccolo::posix)
  target_compile_definitions(wayward_worlds PRIVATE WITH_POSIX)
  list(APPEND classes RealCalls Outbound)
else()
  piccolo_left_out("guards:RealCalls" "it needs the simulated kernel, and no ThreadSanitizer")
endif()
foreach(class IN LISTS classes)
  add_test(NAME guards:${class}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/wayward_test.py $<TARGET_FILE:wayward_worlds> ${class})
  set_tests_properties(guards:${class} PROPERTIES LABELS guards TIMEOUT ${default_timeout})
endforeach()
