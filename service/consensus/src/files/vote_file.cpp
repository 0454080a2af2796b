#include "piccolo/node/store/vote_file.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "files/stored_format.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/core/checksum.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/file_format.hpp"

namespace piccolo::store {
namespace {

// For each data version of the store.
constexpr std::array<std::string_view, 6> vote_formats{"piccolo vote 001", "piccolo vote 002",
                                                       "piccolo vote 003", "piccolo vote 004",
                                                       "piccolo vote 005", "piccolo vote 006"};
// For each format of the replication library. Earlier releases of the store take these for newer
// formats. So they refuse the directory, instead of repairing it.
constexpr std::array<std::string_view, 2> application_formats{"piccolo vote 901",
                                                              "piccolo vote 902"};

// One of these texts is at `standing_place`, or zeros if none has been written.
constexpr std::array<std::string_view, 4> standing_texts{"data: own       ", "data: copy      ",
                                                         "data: own, wrong", "data: copy wrong"};
constexpr std::uint64_t standing_place = 2048;

struct VoteContent {
  raft::Vote vote;
  // The store's copies end here.
  std::uint64_t data_version = 0;
  std::array<char, 64> application{};  // padded with zeros
};

struct Copy {
  std::array<char, application_formats[0].size()> format{};
  std::uint64_t checksum = 0;  // of the content
  VoteContent content;
};

struct FoundVote : VoteContent {
  std::uint32_t format = 1;
};

// Each has a page of its own.
constexpr std::array<std::uint64_t, 2> places{0, 4096};

constexpr std::size_t bytes_of_copy(bool is_of_store) noexcept {
  return is_of_store ? offsetof(Copy, content) + sizeof(raft::Vote) : sizeof(Copy);
}

std::uint64_t checksum_of(const Copy& copy, bool is_of_store) noexcept {
  const auto bytes = std::as_bytes(std::span(&copy, 1)).first(bytes_of_copy(is_of_store));
  return checksum(bytes.subspan(offsetof(Copy, content)));
}

Result<FoundVote> vote_in(std::span<const std::byte> bytes) {
  const auto has_format = [bytes](std::string_view format) {
    return !complaint_about_format(bytes, format);
  };
  const auto* const format = std::ranges::find_if(vote_formats, has_format);
  const bool is_of_store = format != vote_formats.end();
  const auto* const own_format = std::ranges::find_if(application_formats, has_format);
  if (!is_of_store && own_format == application_formats.end())
    return failure(complaint_about_format(bytes, application_formats.back()));
  Copy copy;
  if (bytes.size() < bytes_of_copy(is_of_store)) return failure(Errc::damaged_data);
  std::ranges::copy(bytes.first(bytes_of_copy(is_of_store)),
                    std::as_writable_bytes(std::span(&copy, 1)).begin());
  if (copy.checksum != checksum_of(copy, is_of_store)) return failure(Errc::damaged_data);
  FoundVote found{copy.content};
  if (is_of_store) {
    found.data_version = static_cast<std::uint64_t>(format - vote_formats.begin()) + 1;
  } else {
    found.format = static_cast<std::uint32_t>(own_format - application_formats.begin()) + 1;
  }
  return found;
}

// A misdirected write leaves an old copy in its place, and the new one elsewhere in the file. The
// result has the highest data version and format of all copies.
Result<FoundVote> latest_vote_in(std::span<const std::byte> file) {
  constexpr std::string_view name = "piccolo vote";
  const auto age = [](const raft::Vote& vote) { return std::pair(vote.term, vote.voted_for != 0); };
  const std::string_view text(reinterpret_cast<const char*>(file.data()), file.size());
  std::optional<FoundVote> latest;
  std::uint32_t format = 1;
  std::uint64_t data_version = 0;
  std::size_t unknown = 0;
  for (std::size_t at = text.find(name); at != std::string_view::npos;
       at = text.find(name, at + 1)) {
    const Result<FoundVote> found = vote_in(file.subspan(at));
    if (!found && found.error() == Errc::unknown_version) ++unknown;
    if (!found) continue;
    data_version = std::max(data_version, found->data_version);
    format = std::max(format, found->format);
    if (!latest || age(found->vote) > age(latest->vote)) latest = *found;
  }
  if (!latest)
    return failure(unknown >= places.size() ? Errc::unknown_version : Errc::damaged_data);
  latest->data_version = data_version;
  latest->format = format;
  return *latest;
}

VoteFile::Standing standing_in(std::span<const std::byte> file) noexcept {
  const std::string_view text(reinterpret_cast<const char*>(file.data()), file.size());
  if (text.size() < standing_place) return {};
  for (unsigned flags = 0; flags < standing_texts.size(); ++flags) {
    if (text.substr(standing_place).starts_with(standing_texts.at(flags)))
      return {(flags & 1U) != 0, (flags & 2U) != 0};
  }
  return {};
}

}  // namespace

VoteFile::VoteFile(Storage& storage, std::string path) : VoteFile(storage, std::move(path), "") {}

VoteFile::VoteFile(Storage& storage, std::string path, std::string application)
    : storage_(storage), path_(std::move(path)), application_(std::move(application)) {
  PICCOLO_ASSERT(application_.size() <= VoteContent().application.size(), "the name is too long");
}

Result<raft::Vote> VoteFile::decode(std::span<const std::byte> file) {
  const Result<FoundVote> found = latest_vote_in(file);
  if (!found) return failure(found.error());
  owner_.assign(found->application.begin(), std::ranges::find(found->application, '\0'));
  if (owner_ != application_) return failure(Errc::foreign_data);
  data_version_ = std::max(data_version_, static_cast<std::uint32_t>(found->data_version));
  format_ = std::max(format_, found->format);
  return found->vote;
}

Task<Result<raft::Vote>> VoteFile::inspect() {
  const Result<std::vector<std::byte>> content = co_await read_whole_file(storage_, path_);
  if (!content) co_return failure(content.error());
  const Result<raft::Vote> vote = decode(*content);
  if (vote) standing_ = standing_in(*content);
  co_return vote;
}

Task<Result<void>> VoteFile::create() {
  Result<File> file = co_await storage_.open(path_, OpenMode::create);
  if (!file) co_return failure(file.error());
  file_ = std::move(*file);
  Result<void> done = co_await file_.truncate(0);
  if (done) done = co_await write(raft::Vote());
  const std::string folder(folder_of(path_));
  if (done) done = co_await storage_.sync_folder(folder);
  co_return done;
}

Task<Result<raft::Vote>> VoteFile::open() {
  Result<File> file = co_await storage_.open(path_, OpenMode::write);
  if (!file) co_return failure(file.error());
  file_ = std::move(*file);
  std::vector<std::byte> content(places.back() + sizeof(Copy));
  const Result<std::uint64_t> got = co_await file_.read_at(0, content);
  if (!got) co_return failure(got.error());
  const Result<raft::Vote> vote = decode(content);
  if (!vote) co_return vote;
  standing_ = standing_in(content);
  // The process may have been killed before this vote was durable.
  const Result<void> durable = co_await write(*vote);
  if (!durable) co_return failure(durable.error());
  co_return vote;
}

Task<Result<void>> VoteFile::write(raft::Vote vote) {
  return write_copies(vote, data_version_, format_);
}

Task<Result<void>> VoteFile::raise_data_version(std::uint32_t version, raft::Vote vote) {
  const Result<void> done = co_await write_copies(vote, version, format_);
  if (done) data_version_ = version;
  co_return done;
}

Task<Result<void>> VoteFile::raise_format(std::uint32_t format, raft::Vote vote) {
  const Result<void> done = co_await write_copies(vote, data_version_, format);
  if (done) format_ = format;
  co_return done;
}

Task<Result<void>> VoteFile::write_standing(Standing standing) {
  const std::string_view text =
      standing_texts.at((standing.is_copy ? 1U : 0U) + (standing.is_outvoted ? 2U : 0U));
  const Result<void> done =
      co_await file_.write_and_sync(standing_place, std::as_bytes(std::span(text)));
  if (done) standing_ = standing;
  co_return done;
}

Task<Result<void>> VoteFile::write_copies(raft::Vote vote, std::uint32_t version,
                                          std::uint32_t format) {
  const bool is_of_store = application_.empty();
  Copy copy;
  const std::string_view name =
      is_of_store ? vote_formats.at(version - 1) : application_formats.at(format - 1);
  name.copy(copy.format.data(), copy.format.size());
  copy.content.vote = vote;
  copy.content.data_version = version;
  application_.copy(copy.content.application.data(), copy.content.application.size());
  copy.checksum = checksum_of(copy, is_of_store);
  const auto bytes = std::as_bytes(std::span(&copy, 1)).first(bytes_of_copy(is_of_store));
  Result<void> done;
  for (const std::uint64_t place : places) {
    if (done) done = co_await file_.write_and_sync(place, bytes);
  }
  co_return done;
}

}  // namespace piccolo::store
