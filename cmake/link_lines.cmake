# Installs the libraries so that builds without CMake can link them.

# The dependencies that a library has gained since its first release, which hand-written link lines therefore lack.
set(piccolo_sim_gained -lnghttp2)
set(piccolo_programs_gained -lcrypto -lexpat)
set(piccolo_store_gained libpiccolo_consensus.a libpiccolo_tls.a)
set(piccolo_node_world_gained libpiccolo_consensus_world.a)

# If a library has gained dependencies, libpiccolo_NAME.a is a linker script that adds them, as glibc's libm.a is.
function(piccolo_install_library name)
  set(destination ${CMAKE_INSTALL_LIBDIR})
  foreach(dependency IN LISTS piccolo_${name}_lacks)
    string(REPLACE OpenSSL crypto library ${dependency})
    list(REMOVE_ITEM piccolo_${name}_gained -l${library})
  endforeach()
  if(piccolo_${name}_gained)
    set(script ${PROJECT_BINARY_DIR}/generated/libpiccolo_${name}.a)
    list(JOIN piccolo_${name}_gained " " gained)
    file(CONFIGURE OUTPUT ${script} CONTENT "/* GNU ld script */\nINPUT(piccolo/libpiccolo_${name}.a ${gained})\n")
    install(FILES ${script} DESTINATION ${destination} COMPONENT development)
    string(APPEND destination /piccolo)
  endif()
  install(TARGETS piccolo_${name} EXPORT piccolo-${name} ARCHIVE DESTINATION ${destination} COMPONENT development
    INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
endfunction()

# The module of pkg-config, or the flags, for each name of dependencies.cmake that is not a module itself.
set(piccolo_pc_OpenSSL openssl)
set(piccolo_pc_nghttp2 libnghttp2)
set(piccolo_pc_Threads -pthread)
set(piccolo_pc_zydis -lZydis)
set(piccolo_pc_lua -l:liblua5.1-c++.a)
if(TARGET tomlplusplus::tomlplusplus)
  get_target_property(type tomlplusplus::tomlplusplus TYPE)
  if(type STREQUAL "INTERFACE_LIBRARY")  # only headers, and no module
    set(piccolo_pc_tomlplusplus "")
  endif()
endif()

# Installs piccolo-NAME.pc. The libraries are static, so it has no private dependencies. Its paths are relative to itself.
function(piccolo_install_pkg_config name)
  set(requires ${piccolo_${name}_uses})
  list(TRANSFORM requires PREPEND piccolo-)
  get_property(libs TARGET piccolo_${name} PROPERTY INTERFACE_LINK_OPTIONS)
  list(TRANSFORM libs REPLACE "^LINKER:" "-Wl,")
  list(APPEND libs -lpiccolo_${name})
  foreach(dependency IN LISTS piccolo_${name}_links)
    if(NOT DEFINED piccolo_pc_${dependency})
      list(APPEND requires ${dependency})
    elseif(piccolo_pc_${dependency} MATCHES "^-")
      list(APPEND libs ${piccolo_pc_${dependency}})
    else()
      list(APPEND requires ${piccolo_pc_${dependency}})
    endif()
  endforeach()
  list(JOIN requires " " requires)
  list(JOIN libs " " libs)
  get_property(cflags TARGET piccolo_${name} PROPERTY INTERFACE_COMPILE_OPTIONS)
  string(REGEX MATCH "-include [^>]*" cflags "${cflags}")
  file(RELATIVE_PATH headers ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig ${CMAKE_INSTALL_FULL_INCLUDEDIR})
  set(file ${PROJECT_BINARY_DIR}/generated/piccolo-${name}.pc)
  file(CONFIGURE OUTPUT ${file} @ONLY CONTENT [[
libdir=${pcfiledir}/..
includedir=${pcfiledir}/@headers@

Name: piccolo-@name@
Description: The library piccolo::@name@ of Piccolo, which needs C++23
Version: @PROJECT_VERSION@
Requires: @requires@
Cflags: -I${includedir} @cflags@
Libs: -L${libdir} @libs@
]])
  install(FILES ${file} DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT development)
endfunction()
