# Debian's Python, because only that has Debian's markdown-it.
set(python /usr/bin/python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})

add_test(NAME "docs:links" COMMAND ${python} ${here}/links.py)
add_test(NAME "docs:the checks can fail" COMMAND ${python} ${here}/checks_test.py)
add_test(NAME "docs:commands that run elsewhere" COMMAND ${python} ${here}/elsewhere_test.py)
add_test(NAME "docs:the keys of config.toml" COMMAND ${python} ${here}/configuration_test.py)
set_tests_properties("docs:links" "docs:the checks can fail" "docs:commands that run elsewhere" "docs:the keys of config.toml"
  PROPERTIES LABELS lint TIMEOUT ${default_timeout})

add_test(NAME "docs:the site" COMMAND ${python} ${here}/site_test.py)
set_tests_properties("docs:the site" PROPERTIES LABELS docs TIMEOUT 300 COST 15)

add_executable(docs_snippets snippets.cpp)
target_link_libraries(docs_snippets PRIVATE piccolo_options fast_linker piccolo::rpc piccolo::tls piccolo::sim piccolo::net_real)
piccolo_do_not_optimise(docs_snippets)
piccolo_command_test("docs:the snippets with TLS" COMMAND docs_snippets sim --scenario calm --duration 5s --seeds 1..3 --shard none
  EXIT_CODE 0 OUTPUT "all 3 seeds passed")
piccolo_command_test("docs:the snippet with a thread" COMMAND docs_snippets inbox EXIT_CODE 0 OUTPUT "^")

# A program must be sanitized if its libraries are, and nobody installs sanitized libraries.
if(PICCOLO_SANITIZE OR NOT TARGET piccolo-run)
  piccolo_left_out("docs:pages" ${needs_plain_x86})
  return()
endif()

add_test(NAME "docs:generated tables" COMMAND ${python} ${here}/tables.py $<TARGET_FILE:piccolo>)
set_tests_properties("docs:generated tables" PROPERTIES LABELS docs TIMEOUT ${default_timeout})

set(prefix ${CMAKE_CURRENT_BINARY_DIR}/prefix)
add_test(NAME "docs:install Piccolo" COMMAND ${CMAKE_COMMAND} --install ${PROJECT_BINARY_DIR} --prefix ${prefix})
add_test(NAME "docs:remove Piccolo" COMMAND ${CMAKE_COMMAND} -E rm -rf ${prefix})
set_tests_properties("docs:install Piccolo" PROPERTIES FIXTURES_SETUP installed LABELS docs)
set_tests_properties("docs:remove Piccolo" PROPERTIES FIXTURES_CLEANUP installed LABELS docs)

add_test(NAME "docs:the installed links" COMMAND ${python} ${here}/installed_test.py ${prefix})
set_tests_properties("docs:the installed links" PROPERTIES FIXTURES_REQUIRED installed LABELS docs TIMEOUT ${default_timeout})

# Each page that has something to check: see run_page.py. `./dev docs update` gets its pages from these tests.
file(GLOB_RECURSE pages CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/docs/*.md)
file(GLOB notes CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/examples/*/README.md)
list(REMOVE_ITEM pages docs/start/likes.md)  # it downloads Boost: ./dev test-long new-boost
foreach(page IN LISTS pages notes ITEMS README.md)
  set(path ${PROJECT_SOURCE_DIR}/${page})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(STRINGS ${path} checked REGEX "^ *```((sh|bash|shell|console|cpp)$|[a-z]+ (exit|sample|file|excerpt|source)=)" ENCODING UTF-8)
  if(NOT checked)
    continue()
  endif()
  string(REGEX REPLACE "^docs/" "" name ${page})
  add_test(NAME "docs:${name}" COMMAND ${python} ${here}/run_page.py ${prefix} ${path})
  set_tests_properties("docs:${name}" PROPERTIES FIXTURES_REQUIRED installed LABELS docs TIMEOUT 900 COST 20
    ENVIRONMENT "CXX=${CMAKE_CXX_COMPILER};CMAKE_GENERATOR=${CMAKE_GENERATOR}")
  file(STRINGS ${path} servers REGEX " &$" ENCODING UTF-8)
  if(servers)
    set_tests_properties("docs:${name}" PROPERTIES RESOURCE_LOCK "ports of the manual")
  endif()
endforeach()
