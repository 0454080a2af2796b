# CPack runs this on the installed files before it packs them. It does what Debian Policy asks of a package.
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)

function(compress)
  execute_process(COMMAND gzip -9n ${ARGN} COMMAND_ERROR_IS_FATAL ANY)
endfunction()

foreach(component IN ITEMS programs development)
  string(TOUPPER ${component} upper)
  set(doc ${CPACK_TEMPORARY_DIRECTORY}/${component}/usr/share/doc/${CPACK_DEBIAN_${upper}_PACKAGE_NAME})
  file(CONFIGURE OUTPUT ${doc}/changelog @ONLY CONTENT [[
piccolo (@CPACK_DEBIAN_PACKAGE_VERSION@) unstable; urgency=medium

  * See /usr/share/doc/piccolo/docs/changelog.md.

 -- @CPACK_PACKAGE_CONTACT@  @date@
]])
  compress(${doc}/changelog)
  configure_file(${CMAKE_CURRENT_LIST_DIR}/copyright ${doc}/copyright COPYONLY NO_SOURCE_PERMISSIONS)
  file(REMOVE ${doc}/LICENSE)  # the copyright file names the system's copy
  file(CHMOD ${doc} DIRECTORY_PERMISSIONS ${CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS})
endforeach()

# The programs need a newer C++ runtime than Debian's, so the package has a private copy of the compiler's.
set(usr ${CPACK_TEMPORARY_DIRECTORY}/programs/usr)
file(GLOB programs ${usr}/bin/*)
file(MAKE_DIRECTORY ${usr}/lib/piccolo)
file(CHMOD ${usr}/lib/piccolo DIRECTORY_PERMISSIONS ${CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS})
foreach(name IN ITEMS libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND ${CPACK_PICCOLO_COMPILER} -print-file-name=${name}
    OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  execute_process(COMMAND install --strip --mode=644 ${library} ${usr}/lib/piccolo COMMAND_ERROR_IS_FATAL ANY)
endforeach()
execute_process(COMMAND patchelf --set-rpath "$ORIGIN/../lib/piccolo" ${programs} COMMAND_ERROR_IS_FATAL ANY)
configure_file(${CMAKE_CURRENT_LIST_DIR}/gcc-runtime ${usr}/share/doc/piccolo COPYONLY NO_SOURCE_PERMISSIONS)

set(share ${CPACK_TEMPORARY_DIRECTORY}/programs/usr/share)
file(GLOB pages ${share}/man/man1/*.1)
compress(${pages})
file(RENAME ${share}/zsh/site-functions ${share}/zsh/vendor-completions)

set(usr ${CPACK_TEMPORARY_DIRECTORY}/development/usr)
set(overrides ${usr}/share/lintian/overrides/libpiccolo-dev)
file(WRITE ${overrides} "# These are linker scripts, as glibc's libm.a is. Their archives are in usr/lib/piccolo.\n")
file(GLOB archives RELATIVE ${usr}/lib/piccolo ${usr}/lib/piccolo/*.a)
foreach(archive IN LISTS archives)
  file(APPEND ${overrides} "unpack-message-for-deb-data ar failed for usr/lib/${archive}\n")
endforeach()
