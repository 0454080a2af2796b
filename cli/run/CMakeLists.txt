add_executable(piccolo-run main.cpp)
add_executable(piccolo::piccolo-run ALIAS piccolo-run)
target_link_libraries(piccolo-run PRIVATE piccolo_options piccolo::bundle)
target_link_options(piccolo-run PRIVATE LINKER:--build-id)  # without it, the disk cache must hash the program

# For the tarball. The shared libarchive needs libxml2 and ICU, which are three times as large as all the rest.
# The shared Expat needs `arc4random_buf` of glibc 2.36.
find_library(PICCOLO_STATIC_LIBARCHIVE libarchive.a)
find_library(PICCOLO_STATIC_EXPAT libexpat.a)
mark_as_advanced(PICCOLO_STATIC_LIBARCHIVE PICCOLO_STATIC_EXPAT)
if(PROJECT_IS_TOP_LEVEL AND PICCOLO_STATIC_LIBARCHIVE AND PICCOLO_STATIC_EXPAT)
  add_executable(piccolo-run-portable EXCLUDE_FROM_ALL main.cpp static_libarchive.cpp)
  target_link_options(piccolo-run-portable PRIVATE LINKER:--as-needed LINKER:--wrap=arc4random_buf
    LINKER:--wrap=__archive_write_entry_filetype_unsupported)
  target_link_libraries(piccolo-run-portable PRIVATE piccolo_options piccolo::bundle piccolo::programs piccolo::image
    ${PICCOLO_STATIC_EXPAT} ${PICCOLO_STATIC_LIBARCHIVE} zstd z bz2 lzma)
endif()
