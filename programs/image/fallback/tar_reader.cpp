// Without libarchive, an image is refused unless it is an unpacked directory.

#include "tar_reader.hpp"

#include <utility>

#include "piccolo/image/error.hpp"

namespace piccolo::image {
namespace {

[[noreturn]] void refuse_archives() {
  throw ImageError(
      "this build cannot read archives; install libarchive-dev (as Debian names it), and build "
      "Piccolo again");
}

}  // namespace

TarReader::TarReader(Blob blob, ByteSink stored, ByteSink decompressed)
    : blob_(std::move(blob)),
      stored_(std::move(stored)),
      decompressed_(std::move(decompressed)),
      decompressor_(nullptr, nullptr),
      tar_(nullptr, nullptr) {
  refuse_archives();
}

// NOLINTBEGIN(readability-convert-member-functions-to-static): the real ones have state
std::optional<TarMember> TarReader::next() { refuse_archives(); }
void TarReader::read_content(const ByteSink& /*sink*/) { refuse_archives(); }
void TarReader::read_rest() { refuse_archives(); }
// NOLINTEND(readability-convert-member-functions-to-static)

}  // namespace piccolo::image
