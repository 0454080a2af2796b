#pragma once

// Records what a computation asks a base tree, so that a cache can tell whether the result is valid
// for another tree.

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/os/base_tree.hpp"

namespace piccolo::os {

struct TreeQuestion {
  enum class Kind : std::uint8_t { entry, listing, subdirectories, content };

  Kind kind = Kind::entry;
  std::string path;
  std::optional<std::uint64_t> answer;  // its digest; nothing if a content could not be read
};

// It has an `id` of its own, so no cache in memory saves a question. For one thread.
class RecordingTree final : public BaseTree {
 public:
  explicit RecordingTree(BaseTreePtr source) noexcept : source_(std::move(source)) {}

  std::optional<TreeEntry> find(const std::string& path) const override;
  std::vector<TreeName> list(const std::string& directory) const override;
  std::uint32_t count_subdirectories(const std::string& directory) const override;
  TreeContent content(const std::string& path) const override;

  // Each once, in the order in which they were first asked.
  const std::vector<TreeQuestion>& questions() const noexcept { return questions_; }

 private:
  void record(TreeQuestion::Kind kind, const std::string& path) const;

  const BaseTreePtr source_;
  mutable std::vector<TreeQuestion> questions_;
  mutable std::set<std::pair<TreeQuestion::Kind, std::string>> asked_;
};

// Asks in their order, and stops at the first other answer. A deterministic computation would ask
// the same up to there, so a `FrozenTree` records nothing that it would not record without a cache.
bool gives_same_answers(const BaseTree& tree, std::span<const TreeQuestion> questions);

}  // namespace piccolo::os
