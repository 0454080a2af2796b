# What `cmake --install` copies, and the target `product`, which builds all of it. The install component `programs` has the
# executables and what goes with them; `development` has the libraries, their headers, and what find_package(piccolo) reads.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
set(package ${CMAKE_INSTALL_LIBDIR}/cmake/piccolo)
add_custom_target(product)

foreach(name IN LISTS piccolo_libraries)
  add_dependencies(product piccolo_${name})
  set_target_properties(piccolo_${name} PROPERTIES EXPORT_NAME ${name})
  get_target_property(directory piccolo_${name} SOURCE_DIR)
  install(TARGETS piccolo_${name} EXPORT piccolo-${name} COMPONENT development INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
  install(DIRECTORY ${directory}/include/ TYPE INCLUDE COMPONENT development)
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
list(FILTER public_components INCLUDE REGEX "^(core|config|net_real|net_sim|sim|posix|piccolo.*)$")
list(JOIN public_components ", " public_components)
configure_file(cmake/piccolo-config.cmake.in piccolo-config.cmake @ONLY)
# A program written against a release works with all later ones.
write_basic_package_version_file(piccolo-config-version.cmake COMPATIBILITY AnyNewerVersion)
install(FILES cmake/dependencies.cmake compat/attach.cmake
  ${PROJECT_BINARY_DIR}/piccolo-config.cmake ${PROJECT_BINARY_DIR}/piccolo-config-version.cmake
  DESTINATION ${package} COMPONENT development)
file(GLOB checks CONFIGURE_DEPENDS lint/*.cmake lint/*.py)
install(FILES ${checks} DESTINATION ${package}/lint COMPONENT development)

install(FILES LICENSE TYPE DOC COMPONENT programs)
