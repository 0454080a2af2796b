// Replaces two functions that Debian's static libarchive calls, for the program in the tarball.

#include <sys/random.h>

#include <cstddef>
#include <cstdlib>

namespace piccolo::bundle {

// It only exists since glibc 2.36.
void fill_with_random_bytes(void* bytes, std::size_t size) asm("__wrap_arc4random_buf");
// Its object file refers to all formats, and so to libxml2.
void refuse_file_type() asm("__wrap___archive_write_entry_filetype_unsupported");

// Its callers ask for a few bytes, which the kernel never cuts short.
void fill_with_random_bytes(void* bytes, std::size_t size) {
  if (::getrandom(bytes, size, 0) != static_cast<ssize_t>(size)) std::abort();
}

// A bundle only has regular files.
void refuse_file_type() { std::abort(); }

}  // namespace piccolo::bundle
