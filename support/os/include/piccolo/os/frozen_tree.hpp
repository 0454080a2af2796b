#pragma once

// Asks another tree each question once, and repeats the answer from then on: to this process, and
// to all that it forks later. So it is also the record of what they have read.
//
// The answers are lines in a shared journal in memory. A process only reads the journal when it
// does not know an answer yet.

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/os/scratch_directory.hpp"
#include "piccolo/os/tree_index.hpp"

namespace piccolo::os {

class FrozenTree final : public BaseTree {
 public:
  // A file that stays in place is checked at each use: if it has changed, `content` throws ESTALE.
  // If someone has removed a copy, it throws ENOENT.
  enum class Contents : std::uint8_t {
    in_place,
    copied,  // at first use, to a `ScratchDirectory`; unless there is no space, or beyond these:
  };
  static constexpr std::uint64_t copy_bytes_max = std::uint64_t{512} << 20U;
  static constexpr std::uint64_t all_copies_bytes_max = std::uint64_t{2} << 30U;

  // With the `address` of another one that still exists, it shares the answers of that one.
  FrozenTree(BaseTreePtr source, Contents contents, const std::string& address = {});

  std::optional<TreeEntry> find(const std::string& path) const override;
  std::vector<TreeName> list(const std::string& directory) const override;
  std::uint32_t count_subdirectories(const std::string& directory) const override;
  TreeContent content(const std::string& path) const override;

  // All answers so far, also those of processes that have ended.
  TreeIndex index() const;
  // Throws as `content` does if any copy is missing.
  void check_copies() const;
  const BaseTreePtr& source() const noexcept { return source_; }
  // For a program that this process starts.
  std::string address() const;

 private:
  template <class Answer, class Ask>
  Answer answer(TreeIndex::Answers<Answer> TreeIndex::* answers, const std::string& path,
                const Ask& ask) const;
  void read_journal() const;
  void learn(TreeIndex& added) const;
  void append(const std::string& line) const;
  TreeContent frozen_content(const std::string& path) const;

  const BaseTreePtr source_;
  const std::unique_ptr<ScratchDirectory> copies_;  // null if files stay in place
  FileDescriptor journal_;
  mutable std::mutex mutex_;
  mutable TreeIndex known_;
  mutable std::uint64_t journal_read_ = 0;  // bytes that are in `known_`
  mutable std::uint64_t copied_ = 0;        // bytes of the contents in `known_` that cannot change
};

// The current tree, if it is frozen.
const FrozenTree* current_frozen_tree();

}  // namespace piccolo::os
