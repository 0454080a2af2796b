#include "tar_reader.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <new>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "refusal.hpp"

namespace piccolo::image {
namespace {

constexpr std::size_t tar_block_bytes = 512;

std::string text_or_empty(const char* text) { return text != nullptr ? text : ""; }

os::TreeEntry entry_of(archive_entry* header, const std::string& path) {
  const la_int64_t user = archive_entry_uid(header);
  const la_int64_t group = archive_entry_gid(header);
  if (std::min(user, group) < 0 || std::max(user, group) >= UINT32_MAX)
    throw DamagedImage(shown(path) + " has an impossible owner");
  os::TreeEntry entry{archive_entry_mode(header)};
  entry.user = static_cast<std::uint32_t>(user);
  entry.group = static_cast<std::uint32_t>(group);
  if (S_ISREG(entry.mode)) {
    entry.size = static_cast<std::uint64_t>(archive_entry_size(header));
    entry.modified = archive_entry_mtime(header);
  } else if (S_ISLNK(entry.mode)) {
    entry.mode = S_IFLNK | ACCESSPERMS;
    entry.link_target = text_or_empty(archive_entry_symlink(header));
    if (entry.link_target.empty()) throw DamagedImage(shown(path) + " is a link without a target");
  }
  return entry;
}

}  // namespace

// Two handles, because the plain bytes between them are hashed and padded.
TarReader::TarReader(Blob blob, ByteSink stored, ByteSink decompressed)
    : blob_(std::move(blob)),
      stored_(std::move(stored)),
      decompressed_(std::move(decompressed)),
      decompressor_(archive_read_new(), &archive_read_free),
      tar_(archive_read_new(), &archive_read_free) {
  if (decompressor_ == nullptr || tar_ == nullptr) throw std::bad_alloc();
  archive_read_support_filter_gzip(decompressor_.get());
  archive_read_support_filter_zstd(decompressor_.get());
  archive_read_support_filter_xz(decompressor_.get());
  archive_read_support_filter_bzip2(decompressor_.get());
  archive_read_support_format_raw(decompressor_.get());
  archive_read_support_format_empty(decompressor_.get());
  open<&TarReader::read_blob>(decompressor_);
  is_compressed_ = archive_filter_count(decompressor_.get()) > 1;
  archive_entry* all = nullptr;
  const int result = archive_read_next_header(decompressor_.get(), &all);
  if (result != ARCHIVE_OK && result != ARCHIVE_EOF) fail(decompressor_);
  has_ended_ = result == ARCHIVE_EOF;
  archive_read_support_format_tar(tar_.get());
  open<&TarReader::read_padded>(tar_);
}

template <std::string_view (TarReader::*Read)()>
void TarReader::open(const Handle& handle) {
  const auto read = [](archive*, void* reader, const void** bytes) noexcept -> la_ssize_t {
    TarReader& self = *static_cast<TarReader*>(reader);
    try {
      const std::string_view block = (self.*Read)();
      *bytes = block.data();
      return std::ssize(block);
    } catch (...) {
      self.error_ = std::current_exception();
      return -1;
    }
  };
  if (archive_read_open(handle.get(), this, nullptr, read, nullptr) != ARCHIVE_OK) fail(handle);
}

std::string_view TarReader::read_blob() {
  blob_block_.resize(std::min<std::uint64_t>(block_bytes, blob_.size - blob_bytes_));
  blob_block_.resize(os::read_at(blob_.file->get(), blob_.offset + blob_bytes_, blob_block_));
  blob_bytes_ += blob_block_.size();
  if (stored_) stored_(blob_block_);
  return blob_block_;
}

std::string_view TarReader::read_plain() {
  if (has_ended_) return {};
  const void* bytes = nullptr;
  std::size_t size = 0;
  la_int64_t offset = 0;
  const int result = archive_read_data_block(decompressor_.get(), &bytes, &size, &offset);
  if (result != ARCHIVE_OK && result != ARCHIVE_EOF) fail(decompressor_);
  has_ended_ = result == ARCHIVE_EOF || size == 0;
  if (has_ended_) return {};
  plain_bytes_ += size;
  if (plain_bytes_ > 2 * image_bytes_max)
    refuse_size(fmt::format("more than {} GiB of files", image_bytes_max >> 30U));
  const std::string_view block(static_cast<const char*>(bytes), size);
  if (is_compressed_ && decompressed_) decompressed_(block);
  return block;
}

// `umoci insert` ends an archive with the last byte of its last file.
std::string_view TarReader::read_padded() {
  if (const std::string_view block = read_plain(); !block.empty()) return block;
  if (!padding_.empty()) return {};
  padding_.assign(3 * tar_block_bytes - plain_bytes_ % tar_block_bytes, '\0');
  return padding_;
}

void TarReader::fail(const Handle& handle) const {
  if (error_) std::rethrow_exception(error_);
  if (archive_errno(handle.get()) == ENOMEM) throw std::bad_alloc();
  const std::string why = printable(text_or_empty(archive_error_string(handle.get())), 200);
  if (why.contains("runcated") || (has_ended_ && member_end_ > plain_bytes_))
    throw DamagedImage("it is truncated");
  throw DamagedImage(
      fmt::format("it is not a valid tar archive{}{}", why.empty() ? "" : ": ", why));
}

std::optional<TarMember> TarReader::next() {
  archive_entry* header = nullptr;
  // It warns of names beyond ASCII, and passes them on unchanged.
  const int result = archive_read_next_header(tar_.get(), &header);
  if (result != ARCHIVE_OK && result != ARCHIVE_WARN && result != ARCHIVE_EOF) fail(tar_);
  if (member_end_ > plain_bytes_) throw DamagedImage("it is truncated");
  if (result == ARCHIVE_EOF) return std::nullopt;
  TarMember member{text_or_empty(archive_entry_pathname(header)), {}};
  if (const char* const target = archive_entry_hardlink(header)) {
    member.hard_link = target;
  } else {
    member.entry = entry_of(header, member.path);
  }
  member_end_ = static_cast<std::uint64_t>(archive_filter_bytes(tar_.get(), 0));
  member_bytes_ = member.entry.size;
  if (archive_entry_sparse_count(header) == 0) {
    member.offset = member_end_;
    member_end_ += member_bytes_;
  }
  return member;
}

void TarReader::read_content(const ByteSink& sink) {
  std::uint64_t done = 0;
  const auto fill_hole_until = [&](std::uint64_t end) {
    while (done < end) {
      const std::string zeros(std::min<std::uint64_t>(end - done, block_bytes), '\0');
      sink(zeros);
      done += zeros.size();
    }
  };
  while (done < member_bytes_) {
    const void* bytes = nullptr;
    std::size_t size = 0;
    la_int64_t offset = 0;
    const int result = archive_read_data_block(tar_.get(), &bytes, &size, &offset);
    if (result == ARCHIVE_EOF) break;
    if (result != ARCHIVE_OK) fail(tar_);
    const auto at = static_cast<std::uint64_t>(offset);
    if (at < done || at > member_bytes_ || size > member_bytes_ - at)
      throw DamagedImage("a sparse file has parts out of order");
    fill_hole_until(at);
    sink({static_cast<const char*>(bytes), size});
    done += size;
  }
  fill_hole_until(member_bytes_);
}

void TarReader::read_rest() {
  constexpr std::uint64_t trailing_bytes_max = std::uint64_t{64} << 20U;
  for (const std::uint64_t end = plain_bytes_; !read_plain().empty();) {
    if (plain_bytes_ - end > trailing_bytes_max) throw DamagedImage("it continues after its end");
  }
  while (!read_blob().empty()) continue;
}

}  // namespace piccolo::image
