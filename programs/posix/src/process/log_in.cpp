#include "process/log_in.hpp"

#include <algorithm>
#include <stdexcept>

#include "fs/context.hpp"
#include "fs/resolve.hpp"
#include "fs/stored_inode.hpp"
#include "piccolo/posix/container.hpp"
#include "process/accounts.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t account_bytes_max = std::size_t{16} << 20U;

// Empty if it cannot be read.
std::string text_of_file(const Caller& caller, std::string_view path) {
  const OrErrno<DentryPtr> file = resolve(caller, caller.context.root(), path);
  StoredInode* const inode = file ? (*file)->inode().stored() : nullptr;
  if (inode == nullptr || inode->type() != S_IFREG || inode->cache.open_original() < 0) return {};
  std::string text(std::min<std::uint64_t>(inode->cache.size(), account_bytes_max), '\0');
  const std::int64_t got = inode->cache.read(nullptr, 0, std::as_writable_bytes(std::span(text)));
  text.resize(static_cast<std::size_t>(std::max<std::int64_t>(got, 0)));
  return text;
}

}  // namespace

std::string log_in(const Caller& caller, std::string_view user) {
  auto found =
      find_account(user, text_of_file(caller, "/etc/passwd"), text_of_file(caller, "/etc/group"));
  if (!found) throw std::runtime_error(found.error());
  caller.context.credentials = std::move(found->credentials);
  return std::move(found->home);
}

std::string problem_with_user(const Executable::Container& container, std::string_view user) {
  const os::BaseTreePtr tree = tree_of(container);
  const auto found = find_account(user, tree->read("/etc/passwd", account_bytes_max).value_or(""),
                                  tree->read("/etc/group", account_bytes_max).value_or(""));
  return found ? "" : found.error();
}

}  // namespace piccolo::posix
