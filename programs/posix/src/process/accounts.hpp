#pragma once

// Finds the user of a container as Docker does, in passwd(5) and group(5).

#include <expected>
#include <string>
#include <string_view>

#include "fs/credentials.hpp"

namespace piccolo::posix {

struct Account {
  Credentials credentials;
  std::string home;
};

// `user` is as `Executable::user`; the other two are the contents of the files. Accepts any bytes.
// The error is a message.
std::expected<Account, std::string> find_account(std::string_view user, std::string_view passwd,
                                                 std::string_view group);

}  // namespace piccolo::posix
