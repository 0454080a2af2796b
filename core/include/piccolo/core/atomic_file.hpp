#pragma once

// A small file that is always replaced as a whole, such as the term and the vote of a Raft node.
//
//   AtomicFile vote(env.storage, "vote");
//   const Result<void> written = co_await vote.write(bytes);    // durable from now on
//   const Result<std::vector<std::byte>> found = co_await vote.read();
//
// After a crash or a power loss during `write`, the file has the old or the new content. The same
// is true if `write` fails or is canceled. It copies the content, so for megabytes use
// `SnapshotWriter`.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/detail/text.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// A small file that has either its old or its new content after a crash or a power loss.
// It must outlive its tasks. There must be only one for each path. It also uses the path with
// ".new" appended.
class AtomicFile {
 public:
  AtomicFile(Storage& storage, std::string path);

  // Completes when the new content is durable. `content` must stay valid until then. Fails with
  // `concurrent_write` if another `write` is pending, and with the errors of `Storage`.
  Task<Result<void>> write(std::span<const std::byte> content);
  // The same for a string or a string view. It is copied at once, so it may be a temporary.
  template <detail::OnlyText Text>
  Task<Result<void>> write(const Text& text) {
    return write_copy(std::string(std::string_view(text)));
  }

  // Gives the content, and makes sure that it is durable. Fails with `no_such_file_or_directory`
  // before the first `write`, with `damaged_data`, with `unknown_version` if another version of
  // Piccolo wrote the file, and with the errors of `Storage`.
  Task<Result<std::vector<std::byte>>> read();

 private:
  Task<Result<void>> write_copy(std::string text);
  Task<Result<void>> replace(std::span<const std::byte> content);

  Storage& storage_;
  const std::string path_;
  const std::string new_path_;
  const std::string folder_;
  bool writing_ = false;
};

}  // namespace piccolo
