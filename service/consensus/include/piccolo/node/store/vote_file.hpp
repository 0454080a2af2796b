#pragma once

// The vote of a server, in a file that is overwritten in place: so it needs no space on a full
// disk.
//
// The file has two copies, which are written one after the other. A power loss can damage only the
// one that is being written, and later damage to one of them does no harm. The latest
// intact copy counts, wherever it is in the file.

#include <cstdint>
#include <span>
#include <string>

#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/raft/raft.hpp"

namespace piccolo::store {

// Outlives its tasks.
class VoteFile {
 public:
  VoteFile(Storage& storage, std::string path);
  // For a member of a replicated state machine, whose file names the application: at most 64 bytes.
  VoteFile(Storage& storage, std::string path, std::string application);

  // Completes when there is a durable file without a vote. Replaces an old one.
  Task<Result<void>> create();
  // Gives the vote, which is durable. Fails with `damaged_data`, with `unknown_version`, with
  // `foreign_data` if the file belongs to another application, and with the errors of `Storage`.
  Task<Result<raft::Vote>> open();
  // Like `open`, but it changes nothing, and the vote may not be durable yet.
  Task<Result<raft::Vote>> inspect();
  // Both are empty for the store. `owner` is the application that `open` has found in the file.
  const std::string& application() const noexcept { return application_; }
  const std::string& owner() const noexcept { return owner_; }
  // Completes when the vote is durable. One at a time.
  Task<Result<void>> write(raft::Vote vote);

  // For the store, the version of the file's format is the data version of the server. So a build
  // that does not know this data version refuses the directory.
  std::uint32_t data_version() const noexcept { return data_version_; }
  // Like `write`.
  Task<Result<void>> raise_data_version(std::uint32_t version, raft::Vote vote);
  // The same for the format of the replication library, which is 1 or 2.
  std::uint32_t format() const noexcept { return format_; }
  Task<Result<void>> raise_format(std::uint32_t format, raft::Vote vote);

  // What the comparisons with other members have shown about this member's data. Earlier releases
  // ignore it, and if it is damaged, both flags read as false.
  struct Standing {
    bool is_copy = false;
    bool is_outvoted = false;
    bool operator==(const Standing&) const = default;
  };
  Standing standing() const noexcept { return standing_; }
  // Like `write`.
  Task<Result<void>> write_standing(Standing standing);

 private:
  Result<raft::Vote> decode(std::span<const std::byte> file);
  Task<Result<void>> write_copies(raft::Vote vote, std::uint32_t version, std::uint32_t format);

  Storage& storage_;
  const std::string path_;
  const std::string application_;
  std::string owner_;
  File file_;
  std::uint32_t data_version_ = 1;
  std::uint32_t format_ = 1;
  Standing standing_;
};

}  // namespace piccolo::store
