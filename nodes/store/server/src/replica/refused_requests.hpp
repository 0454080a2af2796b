#pragma once

// During an upgrade, the log must have only what every member executes alike. So requests that need
// a newer version, or that exceed the quota at version 1, are refused before they get there. The
// other requests of the same pipeline are executed.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

class RefusedRequests {
 public:
  // `old_member`: an address, for the errors. `is_full`: the data exceeds the quota.
  RefusedRequests(std::string_view requests, std::uint32_t version, std::string_view old_member,
                  bool is_full);

  bool empty() const noexcept { return errors_.empty(); }
  bool needs_newer_version() const noexcept { return needs_newer_version_; }

  // The other requests, unless `empty`.
  std::string_view accepted() const noexcept { return accepted_; }
  std::size_t accepted_count() const noexcept { return accepted_count_; }
  // Appends the replies to those, with the errors in their places.
  void merge(std::string_view accepted_replies, Reply& replies) const;

 private:
  struct Error {
    std::size_t after = 0;  // so many accepted requests
    std::string text;
  };

  std::vector<Error> errors_;
  std::string accepted_;
  std::size_t accepted_count_ = 0;
  bool needs_newer_version_ = false;
};

}  // namespace piccolo::store
