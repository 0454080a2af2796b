// Without libarchive, a failure is saved without a bundle, and none can be replayed.

#include "archive_file.hpp"

#include <stdexcept>

namespace piccolo::bundle {
namespace {

[[noreturn]] void refuse_bundles() {
  throw std::runtime_error(
      "this build cannot read or write archives; install libarchive-dev (as Debian names it), and "
      "build Piccolo again");
}

}  // namespace

void write_bundle(const std::string& /*path*/, const Bundle& /*bundle*/) { refuse_bundles(); }

Bundle read_bundle(const std::string& /*path*/, os::ScratchDirectory& /*directory*/) {
  refuse_bundles();
}

}  // namespace piccolo::bundle
