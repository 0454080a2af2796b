# piccolo_lint(target [ALLOW rule...])
#
# Checks the target's sources and its own headers before it is linked. A finding fails the build. Call this in the folder that
# creates the target. docs/guide/lint.md describes the rules.
function(piccolo_lint target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "WARNINGS_AS_ERRORS" "" "ALLOW")  # the first has no effect: all findings are errors
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "piccolo_lint(${target}): write ALLOW before the rules that do not apply")
  endif()
  list(TRANSFORM arg_ALLOW PREPEND "--allow=" OUTPUT_VARIABLE options)
  # Runs at the end of the folder, when all include directories of the target are known.
  cmake_language(EVAL CODE "cmake_language(DEFER CALL piccolo_lint_now [[${target}]] [[${options}]])")
endfunction()

# Part of piccolo_lint.
function(piccolo_lint_now target options)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  get_target_property(folders ${target} INCLUDE_DIRECTORIES)  # without those of other targets
  if(NOT folders)
    set(folders)
  endif()
  list(TRANSFORM folders PREPEND "-I")
  add_custom_command(TARGET ${target} PRE_LINK
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/piccolo_lint.py
      ${options} ${folders} "$<TARGET_PROPERTY:${target},SOURCES>"
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    COMMAND_EXPAND_LISTS VERBATIM)
endfunction()
