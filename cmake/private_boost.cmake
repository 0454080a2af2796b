# Piccolo's own Boost. It is independent of the Boost of the project that adds this directory, and of the program that links Piccolo:
# private_boost.hpp gives it other names and the default settings.

# These have the internals of Asio that net_real/src/watch.hpp uses.
set(piccolo_known_boost "^#define BOOST_VERSION 10(8[1-9]|9[0-3])")

# A subproject prefers Debian's versions, because the project's own Boost can be incomplete.
function(piccolo_validate_boost result directory)
  if(NOT PROJECT_IS_TOP_LEVEL)
    set(piccolo_known_boost "^#define BOOST_VERSION 108[1-3]")
  endif()
  file(STRINGS ${directory}/boost/version.hpp version REGEX "${piccolo_known_boost}")
  if(NOT version)
    set(${result} FALSE PARENT_SCOPE)
  endif()
endfunction()

# Sets `result` to the directory that contains boost/, or to a false value. find_package is the last resort, because its cache entry
# would also choose the Boost of the user's project.
function(piccolo_find_boost result)
  if(NOT CMAKE_DISABLE_FIND_PACKAGE_Boost)
    find_path(piccolo_boost_found boost/version.hpp VALIDATOR piccolo_validate_boost NO_CACHE)
  endif()
  if(NOT piccolo_boost_found AND NOT TARGET Boost::headers)
    find_package(Boost 1.81 CONFIG QUIET COMPONENTS headers)
  endif()
  if(NOT piccolo_boost_found AND TARGET Boost::headers)
    get_target_property(directories Boost::headers INTERFACE_INCLUDE_DIRECTORIES)
    string(REGEX REPLACE "\\$<[^;]*:([^;:>]*)>" "\\1" directories "${directories}")  # $<BUILD_INTERFACE:dir>, $<$<CONFIG:Release>:dir>
    find_path(piccolo_boost_found boost/version.hpp HINTS ${directories} NO_CACHE)
  endif()
  set(${result} "${piccolo_boost_found}" PARENT_SCOPE)
endfunction()

# Fills `directory` with private_boost.hpp and with links to `boost`, the directory of Boost's headers.
function(piccolo_write_private_boost directory boost)
  # A project has many ways to define a macro for all its targets, so undefine every macro that these libraries mention.
  execute_process(
    COMMAND ${CMAKE_COMMAND} -E env LC_ALL=C grep -Rhow -E "(BOOST|boost_asio)_[A-Za-z0-9_]+"
      asio assert assert.hpp beast config config.hpp core exception regex smart_ptr system throw_exception.hpp
    COMMAND ${CMAKE_COMMAND} -E env LC_ALL=C sort -u
    WORKING_DIRECTORY ${boost} OUTPUT_VARIABLE names RESULTS_VARIABLE statuses ERROR_VARIABLE error)
  if(NOT statuses STREQUAL "0;0")
    message(FATAL_ERROR "Piccolo cannot read the headers of Boost in ${boost}. On Debian: "
      "apt-get satisfy 'libboost1.81-dev | libboost1.83-dev'\n${error}")
  endif()
  string(REGEX REPLACE "(BOOST_[^\n]+)" "#undef \\1" names "${names}")
  string(REGEX REPLACE "(boost_asio_[^\n]+)" "#define \\1 piccolo_\\1" names "${names}")
  configure_file(${CMAKE_CURRENT_FUNCTION_LIST_DIR}/private_boost.hpp.in ${directory}/private_boost.hpp @ONLY)
  file(CREATE_LINK ${boost} ${directory}/boost SYMBOLIC)
  file(CREATE_LINK ${boost} ${directory}/piccolo_boost SYMBOLIC)  # for includes that Boost computes with macros
endfunction()

# Lets a target include private_boost.hpp, and then <boost/...>. The directory must come before those that the user gives to all
# targets, and a SYSTEM directory would not. So the header that includes Boost declares itself a system header.
function(piccolo_use_boost target)
  set(kind)
  if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_CXX_FLAGS MATCHES "(^| )-I")
    set(kind SYSTEM)  # for clang-tidy, which also checks that header alone
  endif()
  target_include_directories(${target} ${kind} BEFORE PRIVATE ${PROJECT_BINARY_DIR}/private_boost)
endfunction()

piccolo_find_boost(piccolo_boost_directory)
if(piccolo_boost_directory)
  piccolo_write_private_boost(${PROJECT_BINARY_DIR}/private_boost ${piccolo_boost_directory}/boost)
endif()
