#include "piccolo/node/store/vote_file.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/checksum.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/file_format.hpp"
#include "piccolo/node/store/entry_header.hpp"

namespace piccolo::store {
namespace {

// For each data version.
constexpr std::array<std::string_view, newest_data_version> vote_formats{
    "piccolo vote 001", "piccolo vote 002", "piccolo vote 003",
    "piccolo vote 004", "piccolo vote 005", "piccolo vote 006"};

struct Copy {
  std::array<char, vote_formats[0].size()> format{};
  std::uint64_t checksum = 0;  // of the vote
  raft::Vote vote;
};

// Each has a page of its own.
constexpr std::array<std::uint64_t, 2> places{0, 4096};

std::uint64_t checksum_of(const raft::Vote& vote) noexcept {
  return checksum(std::as_bytes(std::span(&vote, 1)));
}

// The newest one if the bytes begin with none of the formats.
std::uint32_t data_version_in(std::span<const std::byte> bytes) {
  std::uint32_t version = first_data_version;
  while (version < newest_data_version && complaint_about_format(bytes, vote_formats[version - 1]))
    ++version;
  return version;
}

Result<raft::Vote> vote_in(std::span<const std::byte> bytes) {
  if (const std::error_code error =
          complaint_about_format(bytes, vote_formats[data_version_in(bytes) - 1]))
    return failure(error);
  Copy copy;
  if (bytes.size() < sizeof copy) return failure(Errc::damaged_data);
  std::memcpy(&copy, bytes.data(), sizeof copy);
  if (copy.checksum != checksum_of(copy.vote)) return failure(Errc::damaged_data);
  return copy.vote;
}

// A misdirected write leaves an old copy in its place, and the new one elsewhere in the file.
// Raises `data_version` to that of the copies.
Result<raft::Vote> latest_vote_in(std::span<const std::byte> file, std::uint32_t& data_version) {
  constexpr std::string_view name = "piccolo vote";
  const auto age = [](const raft::Vote& vote) { return std::pair(vote.term, vote.voted_for != 0); };
  const std::string_view text(reinterpret_cast<const char*>(file.data()), file.size());
  std::optional<raft::Vote> latest;
  std::size_t unknown = 0;
  for (std::size_t at = text.find(name); at != std::string_view::npos;
       at = text.find(name, at + 1)) {
    const Result<raft::Vote> found = vote_in(file.subspan(at));
    if (!found && found.error() == Errc::unknown_version) ++unknown;
    if (!found) continue;
    data_version = std::max(data_version, data_version_in(file.subspan(at)));
    if (!latest || age(*found) > age(*latest)) latest = *found;
  }
  if (latest) return *latest;
  return failure(unknown >= places.size() ? Errc::unknown_version : Errc::damaged_data);
}

}  // namespace

VoteFile::VoteFile(Storage& storage, std::string path)
    : storage_(storage), path_(std::move(path)) {}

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
  const Result<raft::Vote> vote = latest_vote_in(content, data_version_);
  if (!vote) co_return vote;
  // The process may have been killed before this vote was durable.
  const Result<void> durable = co_await write(*vote);
  if (!durable) co_return failure(durable.error());
  co_return vote;
}

Task<Result<void>> VoteFile::write(raft::Vote vote) { return write_copies(vote, data_version_); }

Task<Result<void>> VoteFile::raise_data_version(std::uint32_t version, raft::Vote vote) {
  const Result<void> done = co_await write_copies(vote, version);
  if (done) data_version_ = version;
  co_return done;
}

Task<Result<void>> VoteFile::write_copies(raft::Vote vote, std::uint32_t version) {
  Copy copy{{}, checksum_of(vote), vote};
  vote_formats.at(version - 1).copy(copy.format.data(), copy.format.size());
  Result<void> done;
  for (const std::uint64_t place : places) {
    if (done) done = co_await file_.write_and_sync(place, std::as_bytes(std::span(&copy, 1)));
  }
  co_return done;
}

}  // namespace piccolo::store
