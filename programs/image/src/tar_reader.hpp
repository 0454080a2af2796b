#pragma once

// Reads a tar archive in one pass: plain, or compressed with gzip, zstd, xz or bzip2, as its first
// bytes say. All functions throw ImageError.

#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>

#include "blob.hpp"
#include "piccolo/os/base_tree.hpp"

struct archive;

namespace piccolo::image {

struct TarMember {
  std::string path;  // as the archive has it
  os::TreeEntry entry;
  std::optional<std::string> hard_link = {};  // its target; then `entry` means nothing
  // Where the content begins in the uncompressed archive. Nothing if it has holes.
  std::optional<std::uint64_t> offset = {};
};

class TarReader {
 public:
  // `stored` gets the bytes of the blob as they are read. If they are compressed, `decompressed`
  // gets the plain ones.
  explicit TarReader(Blob blob, ByteSink stored = nullptr, ByteSink decompressed = nullptr);
  TarReader(const TarReader&) = delete;
  TarReader& operator=(const TarReader&) = delete;
  ~TarReader() = default;

  bool is_compressed() const noexcept { return is_compressed_; }
  // The padding after the last member may be missing.
  std::optional<TarMember> next();
  // Of the last member.
  void read_content(const ByteSink& sink);
  // After the last member: passes what follows it to the two sinks.
  void read_rest();

 private:
  using Handle = std::unique_ptr<archive, int (*)(archive*)>;

  template <std::string_view (TarReader::*Read)()>
  void open(const Handle& handle);
  std::string_view read_blob();
  std::string_view read_plain();
  std::string_view read_padded();
  [[noreturn]] void fail(const Handle& handle) const;

  const Blob blob_;
  const ByteSink stored_;
  const ByteSink decompressed_;
  std::string blob_block_;
  std::string padding_;
  std::uint64_t blob_bytes_ = 0;   // that were read
  std::uint64_t plain_bytes_ = 0;  // likewise, without added padding
  std::uint64_t member_end_ = 0;   // in the plain bytes
  std::uint64_t member_bytes_ = 0;
  bool is_compressed_ = false;
  bool has_ended_ = false;
  std::exception_ptr error_;  // of a function that libarchive has called
  Handle decompressor_;
  Handle tar_;
};

}  // namespace piccolo::image
