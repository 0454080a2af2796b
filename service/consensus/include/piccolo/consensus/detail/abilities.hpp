#pragma once

// What all members can do, from what each has announced: the data version, the format, the
// quota and the size of requests.

#include <cstdint>
#include <map>

#include "piccolo/consensus/detail/parts.hpp"

namespace piccolo::consensus {

class Abilities {
 public:
  explicit Abilities(const Parts& parts);

  // Reads what the members of the latest configuration say now. A member that is not connected
  // keeps what it said last.
  void review();

  // The newest data version that all members know.
  std::uint32_t common_version() const noexcept { return common_version_; }
  // A member that knows no newer one; 0 if all know the version of this member.
  raft::ServerId oldest_member() const noexcept { return oldest_member_; }
  // The same two for the format.
  std::uint32_t common_format() const noexcept { return common_format_; }
  raft::ServerId member_of_oldest_format() const noexcept { return member_of_oldest_format_; }
  // A member with `Settings::holds_versions`, which can be this one; 0 if there is none.
  raft::ServerId holder() const noexcept { return holder_; }
  // False if `oldest_member` is only assumed to be old.
  bool has_announced(raft::ServerId server) const { return announced_.contains(server); }
  // The smallest one. 0: none.
  std::uint64_t quota_bytes() const noexcept { return quota_bytes_; }
  std::size_t request_bytes() const noexcept { return request_bytes_; }  // the smallest

 private:
  struct Announced {
    std::uint32_t version = 0;
    std::uint64_t quota_bytes = 0;
    std::size_t request_bytes = 0;
    std::uint32_t format = first_version;
    bool holds_versions = false;
  };

  void count_format(raft::ServerId server, const Announced& other) noexcept;

  const raft::Raft& raft_;
  const Links& links_;
  const Announced own_;
  std::map<raft::ServerId, Announced> announced_;
  std::uint32_t common_version_;
  raft::ServerId oldest_member_ = 0;
  std::uint32_t common_format_ = first_version;
  raft::ServerId member_of_oldest_format_ = 0;
  raft::ServerId holder_ = 0;
  std::uint64_t quota_bytes_ = 0;
  std::size_t request_bytes_ = own_.request_bytes;
};

}  // namespace piccolo::consensus
