#include "piccolo/os/recording_tree.hpp"

#include <algorithm>
#include <system_error>

#include "piccolo/os/digests.hpp"
#include "piccolo/os/tree_index.hpp"

namespace piccolo::os {
namespace {

std::optional<std::uint64_t> digest_of_answer(const BaseTree& tree, TreeQuestion::Kind kind,
                                              const std::string& path) {
  using Kind = TreeQuestion::Kind;
  TreeIndex one;
  if (kind == Kind::entry) one.entries.emplace(path, tree.find(path));
  if (kind == Kind::listing) one.listings.emplace(path, tree.list(path));
  if (kind == Kind::subdirectories)
    one.subdirectories.emplace(path, tree.count_subdirectories(path));
  if (kind == Kind::content) {
    const TreeContent found = tree.content(path);
    const std::optional<std::uint64_t> digest = found.error != 0 ? 0 : digest_of_file(found.file);
    if (!digest) return std::nullopt;
    one.contents.emplace(path, TreeContent{found.error, "", found.size, *digest});
  }
  const std::string text = one.to_text();
  return digest_of_content(std::as_bytes(std::span(text)));
}

}  // namespace

void RecordingTree::record(TreeQuestion::Kind kind, const std::string& path) const {
  if (!asked_.emplace(kind, path).second) return;
  questions_.push_back({kind, path, std::nullopt});  // which stays if the source throws
  questions_.back().answer = digest_of_answer(*source_, kind, path);
}

std::optional<TreeEntry> RecordingTree::find(const std::string& path) const {
  record(TreeQuestion::Kind::entry, path);
  return source_->find(path);
}

std::vector<TreeName> RecordingTree::list(const std::string& directory) const {
  record(TreeQuestion::Kind::listing, directory);
  return source_->list(directory);
}

std::uint32_t RecordingTree::count_subdirectories(const std::string& directory) const {
  record(TreeQuestion::Kind::subdirectories, directory);
  return source_->count_subdirectories(directory);
}

TreeContent RecordingTree::content(const std::string& path) const {
  record(TreeQuestion::Kind::content, path);
  return source_->content(path);
}

bool gives_same_answers(const BaseTree& tree, std::span<const TreeQuestion> questions) try {
  return std::ranges::all_of(questions, [&tree](const TreeQuestion& each) {
    return each.answer && digest_of_answer(tree, each.kind, each.path) == each.answer;
  });
} catch (const std::system_error&) {
  return false;
}

}  // namespace piccolo::os
