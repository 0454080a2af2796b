# Repairs the links of the installed manual, whose pages were written for a checkout. A link to a header then leads to the installed header,
# and a link to anything else that is not installed becomes plain text. `cmake --install` runs this script, with these variables:
#
#   manual               the absolute path of the installed README.md's directory
#   headers              the path of the installed headers, relative to `manual`
#   include_directories  the directories of the checkout whose headers are installed there; it is empty if there are none
cmake_policy(VERSION 3.25)

function(piccolo_repair_links page)
  file(READ "${page}" text)
  cmake_path(GET page PARENT_PATH directory)
  # A lone bracket would keep CMake from splitting the list. The slash tells a link from the parameters of a lambda.
  string(REPLACE "](" "<link>" marked "${text}")
  string(REGEX MATCHALL "<link>[A-Za-z0-9_.-]+/[A-Za-z0-9_./-]*[#)]" targets "${marked}")
  list(TRANSFORM targets REPLACE "<link>|[#)]" "")
  list(REMOVE_DUPLICATES targets)
  foreach(target IN LISTS targets)
    if(EXISTS "${directory}/${target}")
      continue()
    endif()
    set(replacement "\\1")
    cmake_path(ABSOLUTE_PATH target BASE_DIRECTORY "${directory}" NORMALIZE OUTPUT_VARIABLE source)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${manual}")
    if(source MATCHES "^(.*/include)/(.*)" AND CMAKE_MATCH_1 IN_LIST include_directories)
      file(RELATIVE_PATH header "${directory}" "${manual}/${headers}/${CMAKE_MATCH_2}")
      set(replacement "[\\1](${header})")
    endif()
    string(REPLACE "." "[.]" pattern "${target}")
    string(REGEX REPLACE "\\[([^][]*)\\]\\(${pattern}(#[^)]*)?\\)" "${replacement}" text "${text}")
  endforeach()
  file(WRITE "${page}" "${text}")
endfunction()

file(GLOB_RECURSE pages "${manual}/docs/*.md" "${manual}/deploy/*.md" "${manual}/examples/*.md")
foreach(page IN LISTS pages ITEMS "${manual}/README.md" "${manual}/CONTRIBUTING.md")
  if(NOT IS_SYMLINK "${page}")  # with CMAKE_INSTALL_MODE, it can be the checkout's own page
    piccolo_repair_links("${page}")
  endif()
endforeach()
