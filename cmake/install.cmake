# What `cmake --install` copies, and the target `product`, which builds all of it. The install component `programs` has the
# executables and what goes with them; `development` has the libraries, their headers, and what find_package(piccolo) reads.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
include(${CMAKE_CURRENT_LIST_DIR}/link_lines.cmake)
set(package ${CMAKE_INSTALL_LIBDIR}/cmake/piccolo)
add_custom_target(product ALL)

foreach(name IN LISTS piccolo_libraries)
  add_dependencies(product piccolo_${name})
  set_target_properties(piccolo_${name} PROPERTIES EXPORT_NAME ${name})
  get_target_property(directory piccolo_${name} SOURCE_DIR)
  piccolo_install_library(${name})
  piccolo_install_pkg_config(${name})
  if(NOT name MATCHES "^(os|program_file|compose|image|bundle)$")
    install(DIRECTORY ${directory}/include/ TYPE INCLUDE COMPONENT development)
  endif()
endforeach()
foreach(name IN LISTS piccolo_programs)
  add_dependencies(product ${name})
  install(TARGETS ${name} EXPORT piccolo-${name} COMPONENT programs)
endforeach()
# A file for each, so that a user's project loads only those whose dependencies it has.
foreach(name IN LISTS piccolo_libraries piccolo_programs)
  install(EXPORT piccolo-${name} NAMESPACE piccolo:: FILE piccolo-${name}-targets.cmake DESTINATION ${package} COMPONENT development)
endforeach()

list(JOIN piccolo_libraries " " installed_libraries)
list(JOIN piccolo_programs " " installed_programs)
set(public_components ${piccolo_libraries} ${piccolo_programs})
list(FILTER public_components INCLUDE REGEX "^(core|config|rpc|tls|asio|net_real|net_sim|sim|posix|programs|piccolo.*)$")
list(JOIN public_components ", " public_components)
configure_file(cmake/piccolo-config.cmake.in piccolo-config.cmake @ONLY)
# A program written against a release works with all later ones.
write_basic_package_version_file(piccolo-config-version.cmake COMPATIBILITY AnyNewerVersion)
install(FILES cmake/add_test.cmake cmake/dependencies.cmake compat/attach.cmake
  ${PROJECT_BINARY_DIR}/piccolo-config.cmake ${PROJECT_BINARY_DIR}/piccolo-config-version.cmake
  DESTINATION ${package} COMPONENT development)
file(GLOB checks CONFIGURE_DEPENDS lint/*.cmake lint/*.py)
install(FILES ${checks} DESTINATION ${package}/lint COMPONENT development)

# Installs what `program --generate format` prints.
function(piccolo_install_generated program format path)
  set(file ${PROJECT_BINARY_DIR}/generated/${program}.${format})
  add_custom_command(OUTPUT ${file} COMMAND ${program} --generate ${format} > ${file} DEPENDS ${program} VERBATIM)
  target_sources(product PRIVATE ${file})
  cmake_path(GET path PARENT_PATH directory)
  cmake_path(GET path FILENAME name)
  install(FILES ${file} DESTINATION ${directory} RENAME ${name} COMPONENT programs)
endfunction()
if(NOT CMAKE_CROSSCOMPILING)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/generated)
  foreach(name IN LISTS piccolo_programs)
    piccolo_install_generated(${name} man ${CMAKE_INSTALL_MANDIR}/man1/${name}.1)
    piccolo_install_generated(${name} bash ${CMAKE_INSTALL_DATADIR}/bash-completion/completions/${name})
    piccolo_install_generated(${name} zsh ${CMAKE_INSTALL_DATADIR}/zsh/site-functions/_${name})
    piccolo_install_generated(${name} fish ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d/${name}.fish)
  endforeach()
endif()

if(TARGET piccolo)
  install(FILES deploy/systemd/piccolo.service DESTINATION lib/systemd/system COMPONENT programs)
endif()
install(FILES LICENSE README.md CONTRIBUTING.md config.toml TYPE DOC COMPONENT programs)
# The manual with what it uses and links to, except the source, and except what running an example in the checkout leaves behind.
install(DIRECTORY docs TYPE DOC COMPONENT programs)
install(DIRECTORY deploy examples TYPE DOC USE_SOURCE_PERMISSIONS COMPONENT programs
  REGEX "/([.][^/]*|__pycache__|node_modules|pkg|found|piccolo-out|images|package[^/]*[.]json|[^/]*[.]test)$" EXCLUDE
  REGEX "/examples/(ledger/(server|client)|gallery/sqlite-wal-reset/worker)$" EXCLUDE)
install(FILES deploy/systemd/config.toml DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples COMPONENT programs)
install(FILES tests/images/build_image.py DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples/shop COMPONENT programs)
