#include "settings/private_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "piccolo/node/store/server_files.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

// Throws std::filesystem::filesystem_error. Paths are not resolved: a link in /proc can have a text
// that names another directory than the one it leads to.
class StoreTree {
 public:
  explicit StoreTree(const std::filesystem::path& directory) { add(directory, true); }

  // Without links, and without directories that hold other files.
  std::vector<std::filesystem::path> own;
  std::optional<std::filesystem::path> intruder;  // another file in a subdirectory of the store

 private:
  void add(const std::filesystem::path& directory, bool is_top) {
    bool is_shared = false;
    for (const auto& entry : std::filesystem::directory_iterator(directory)) {
      const std::string name = entry.path().filename();
      if (name == "lost+found") continue;
      if (!store::ServerFiles::is_own_name(name)) {
        is_shared = true;
        if (!is_top) intruder = entry.path();
      } else if (is_directory(entry.symlink_status())) {
        add(entry.path(), false);
      } else if (!entry.is_symlink()) {
        own.push_back(entry.path());
      }
    }
    using std::filesystem::perms;
    const bool is_sticky = (status(directory).permissions() & perms::sticky_bit) != perms::none;
    if (!is_shared && !is_sticky) own.push_back(directory);
  }
};

}  // namespace

std::string make_private(const std::string& directory) {
  using std::filesystem::perms;
  constexpr perms others = perms::group_all | perms::others_all;
  ::umask(S_IRWXG | S_IRWXO);
  try {
    const StoreTree tree(directory);
    if (tree.intruder && !exists(std::filesystem::path(directory) / "identity")) {
      throw sim::UsageError(
          fmt::format("`{}` is not a store file, but is in a directory that the store needs; use a "
                      "dedicated directory (`directory` in [store], or --directory)",
                      one_line(tree.intruder->string())));
    }
    for (const std::filesystem::path& path : tree.own) {
      if ((status(path).permissions() & others) == perms::none) continue;
      permissions(path, others, std::filesystem::perm_options::remove);
    }
  } catch (const std::filesystem::filesystem_error& error) {
    return fmt::format("Cannot make `{}` private: {}; have its owner run `chmod go=` on it",
                       error.path1().string(), error.code().message());
  }
  return {};
}

}  // namespace piccolo::cli
