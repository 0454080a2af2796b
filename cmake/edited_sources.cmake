# Compiles a source that differs from git's HEAD outside its unity build, so that the next edit recompiles only that source.
# A checkout without edits always gets the same units, and so the same inlining and speed.

set(piccolo_max_edited_sources 8)  # of one target; with more, its units are cheaper
set(piccolo_tracks_edits OFF)
if(PROJECT_IS_TOP_LEVEL AND PICCOLO_UNITY AND PICCOLO_SEPARATE_EDITS AND EXISTS ${PROJECT_SOURCE_DIR}/.git)
  execute_process(COMMAND git diff --name-only HEAD -- *.cpp WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE changed RESULT_VARIABLE status ERROR_QUIET)
  execute_process(COMMAND git ls-files --others --exclude-standard -- *.cpp WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE added ERROR_QUIET)
  if(status EQUAL 0)
    set(piccolo_tracks_edits ON)
    string(REGEX MATCHALL "[^\n]+" piccolo_edited_sources "${changed}${added}")
    list(TRANSFORM piccolo_edited_sources PREPEND ${PROJECT_SOURCE_DIR}/)
  endif()
endif()

# Takes the edited sources of a target out of its units. The first edit of any other source makes the build configure again.
function(piccolo_separate_edited_sources target)
  if(NOT piccolo_tracks_edits)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  set(edited)
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${source} is_generated)
    if(source IN_LIST piccolo_edited_sources)
      list(APPEND edited ${source})
    elseif(NOT is_generated)
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
    endif()
  endforeach()
  list(LENGTH edited count)
  if(edited AND count LESS_EQUAL piccolo_max_edited_sources)
    set_source_files_properties(${edited} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    message(STATUS "${target}: ${count} edited sources are compiled outside their units (PICCOLO_SEPARATE_EDITS)")
  endif()
endfunction()
