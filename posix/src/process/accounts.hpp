#pragma once

// Finds the user of a container as Docker does, in passwd(5) and group(5).

#include <expected>
#include <string>
#include <string_view>

#include "fs/inode.hpp"

namespace piccolo::posix {

struct Account {
  Credentials credentials;
  std::string home;
};

// `user` is as `Executable::user`; the other two are the contents of the files. Accepts any bytes.
// The error is a message.
std::expected<Account, std::string> find_account(std::string_view user, std::string_view passwd,
                                                 std::string_view group);
// With the files as they are now. Throws std::runtime_error with that message.
Account find_account(const Caller& caller, std::string_view user);

}  // namespace piccolo::posix
