#include "process/accounts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <ranges>
#include <set>
#include <vector>

namespace piccolo::posix {
namespace {

using AccountFields = std::vector<std::string_view>;

AccountFields split_at(std::string_view text, char separator) {
  AccountFields parts;
  for (const auto part : std::views::split(text, separator))
    parts.emplace_back(part.begin(), part.end());
  return parts;
}

std::optional<std::uint32_t> id_in(std::string_view text) noexcept {
  std::uint32_t id = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), id);
  if (error != std::errc() || end != text.end() || id == unchanged_id) return std::nullopt;
  return id;
}

// Each has a name, an id as its third field, and at least six fields.
std::vector<AccountFields> accounts_in(std::string_view text) {
  std::vector<AccountFields> accounts;
  for (std::string_view line : split_at(text, '\n')) {
    line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
    AccountFields fields = split_at(line, ':');
    fields.resize(std::max<std::size_t>(fields.size(), 6));
    if (!line.starts_with('#') && id_in(fields[2])) accounts.push_back(std::move(fields));
  }
  return accounts;
}

// Null if there is none with this name or id.
const AccountFields* account_of(const std::vector<AccountFields>& accounts, std::string_view name) {
  const std::optional<std::uint32_t> id = id_in(name);
  const auto found = std::ranges::find_if(accounts, [&](const AccountFields& each) {
    return id ? id_in(each[2]) == id : each[0] == name;
  });
  return found == accounts.end() ? nullptr : &*found;
}

}  // namespace

std::expected<Account, std::string> find_account(std::string_view user, std::string_view passwd,
                                                 std::string_view group) {
  const std::size_t colon = std::min(user.find(':'), user.size());
  const std::string_view user_name = colon == 0 ? "0" : user.substr(0, colon);
  const std::string_view group_name = user.substr(std::min(colon + 1, user.size()));
  const std::vector<AccountFields> users = accounts_in(passwd);
  const std::vector<AccountFields> groups = accounts_in(group);
  const auto unknown = [](std::string_view what, std::string_view name, std::string_view file) {
    return std::unexpected(fmt::format(
        "the {} `{}` is not in {} of its image; use one that is, or a number", what, name, file));
  };

  const AccountFields* const known = account_of(users, user_name);
  const std::optional<uid_t> user_id = id_in(known != nullptr ? (*known)[2] : user_name);
  if (!user_id) return unknown("user", user_name, "/etc/passwd");
  std::optional<gid_t> group_id = known != nullptr ? id_in((*known)[3]).value_or(0) : 0;
  std::set<gid_t> all;
  if (!group_name.empty()) {
    const AccountFields* const named = account_of(groups, group_name);
    group_id = id_in(named != nullptr ? (*named)[2] : group_name);
    if (!group_id) return unknown("group", group_name, "/etc/group");
  } else if (known != nullptr) {
    for (const AccountFields& each : groups) {
      if (std::ranges::count(split_at(each[3], ','), (*known)[0]) > 0)
        all.insert(id_in(each[2]).value_or(0));
    }
  }
  all.insert(*group_id);
  return Account{Credentials::of_container(*user_id, *group_id, {all.begin(), all.end()}),
                 known == nullptr || (*known)[5].empty() ? "/" : std::string((*known)[5])};
}

}  // namespace piccolo::posix
