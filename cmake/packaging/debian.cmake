# The settings of CPack for `./dev package`: a Debian package for each install component of cmake/install.cmake.
set(CPACK_GENERATOR DEB)
set(CPACK_SOURCE_GENERATOR "")
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/apply_policy.cmake)
set(CPACK_PICCOLO_COMPILER ${CMAKE_CXX_COMPILER})  # for that script
set(CPACK_PACKAGE_CONTACT "Piccolo maintainers <maintainers@piccolo.example>" CACHE STRING "The maintainer of the Debian packages")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "deterministic simulation testing for distributed programs")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_SOURCE piccolo)

# A package only fits the release that built it, and an upgrade of the system must replace it: 0.3.0+debian12.
cmake_host_system_information(RESULT system QUERY DISTRIB_ID)
cmake_host_system_information(RESULT release QUERY DISTRIB_VERSION_ID)
string(REGEX REPLACE "[^a-z0-9.]" "" system "${system}${release}")
set(CPACK_DEBIAN_PACKAGE_VERSION ${PROJECT_VERSION}+${system})

set(CPACK_DEBIAN_PROGRAMS_PACKAGE_NAME piccolo)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SUGGESTS gdb)  # for the command `debug`
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_CONTROL_EXTRA
  ${CMAKE_CURRENT_LIST_DIR}/postinst ${CMAKE_CURRENT_LIST_DIR}/prerm ${CMAKE_CURRENT_LIST_DIR}/postrm)
set(CPACK_DEBIAN_PROGRAMS_DESCRIPTION
"Piccolo runs distributed programs in a simulator that injects faults of
networks, machines and disks, and reproduces each failure from its seed.

This package has piccolo-run, which tests unchanged executables, and piccolo,
a replicated key-value store with its systemd unit.")

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libpiccolo-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
# The static libraries need the shared ones that the programs were linked with. piccolo_lint needs Python.
set(depends "piccolo (= ${CPACK_DEBIAN_PACKAGE_VERSION})" libc6-dev libdw-dev libfmt-dev liblua5.1-0-dev libnghttp2-dev libspdlog-dev
  libssl-dev libtomlplusplus-dev python3)
if(TARGET piccolo_posix)
  list(APPEND depends libarchive-dev libexpat1-dev libfyaml-dev libzydis-dev)
endif()
list(JOIN depends ", " CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_RECOMMENDS "cmake (>= 4.4), g++ (>= 4:16)")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SUGGESTS libcli11-dev)  # for commands of the user's own
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION
"Piccolo runs distributed programs in a simulator that injects faults of
networks, machines and disks, and reproduces each failure from its seed.

This package has the C++ headers, the static libraries and the CMake package.")

include(CPack)
