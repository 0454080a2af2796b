#include "piccolo/node/store/commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "piccolo/core/assert.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/introspection.hpp"

namespace piccolo::store {
namespace {

constexpr char lower_case(char letter) noexcept {
  return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}

// All groups, with a hash table of their names.
class CommandTable {
 public:
  CommandTable() {
    for (const std::span<const Command> group : {
             connection_commands(),
             discovery_commands(),
             edit_commands(),
             effects_commands(),
             expiry_commands(),
             hash_commands(),
             key_commands(),
             multi_commands(),
             scan_commands(),
             script_commands(),
             sorted_set_commands(),
             sorted_set_range_commands(),
             string_commands(),
             subscribe_commands(),
             transaction_commands(),
         }) {
      rows_.insert(rows_.end(), group.begin(), group.end());
    }
    std::ranges::sort(rows_, {}, [](const Command& row) {
      return std::pair(row.has(command_flag::internal), row.name);
    });
    PICCOLO_ASSERT(rows_.size() * 2 < slots_.size(), "the table of commands needs more slots");
    for (const Command& row : rows_) {
      const std::size_t slot = slot_of(row.name);
      PICCOLO_ASSERT(slots_[slot] == nullptr, "two commands have the same name");
      slots_[slot] = &row;
    }
  }

  std::span<const Command> for_clients() const noexcept {
    return {rows_.begin(), std::ranges::partition_point(rows_, [](const Command& row) {
              return !row.has(command_flag::internal);
            })};
  }

  const Command* find(std::string_view name) const noexcept {
    return name.empty() ? nullptr : slots_[slot_of(name)];
  }

 private:
  // The slot that has the name, or else a free one.
  std::size_t slot_of(std::string_view name) const noexcept {
    const auto code = [](char letter) -> std::size_t {
      return static_cast<unsigned char>(letter) & 31U;
    };
    std::size_t slot =
        (name.size() * 131 + code(name.front()) * 17 + code(name.back())) % slots_.size();
    while (slots_[slot] != nullptr && !is_word(name, slots_[slot]->name)) {
      slot = (slot + 1) % slots_.size();
    }
    return slot;
  }

  std::vector<Command> rows_;
  std::array<const Command*, 512> slots_{};
};

const CommandTable& command_table() {
  static const CommandTable table;
  return table;
}

std::string unknown_command(const RequestParser& request) {
  // As long as in Redis. It takes text up to the first zero byte.
  constexpr std::size_t most = 128;
  const auto shortened = [](std::string_view text, std::size_t size) {
    return text.substr(0, std::min(text.find('\0'), size));
  };
  std::string arguments;
  for (std::size_t index = 1; index < request.size() && arguments.size() < most; ++index) {
    arguments += fmt::format("'{}' ", shortened(request[index], most - arguments.size()));
  }
  return fmt::format("ERR unknown command '{}', with args beginning with: {}",
                     shortened(request[0], most), arguments);
}

const Command* with_arity(const Command* command, const RequestParser& request, Reply& replies) {
  if (command == nullptr) {
    replies.error(unknown_command(request));
    return nullptr;
  }
  const auto arguments = static_cast<int>(request.size());
  const bool fits = command->arity < 0 ? arguments >= -command->arity : arguments == command->arity;
  if (fits) return command;
  replies.error(wrong_arity(command->name));
  return nullptr;
}

const Command* with_arguments(const Command* command, const RequestParser& request,
                              Reply& replies) {
  if (command == nullptr || command->check == nullptr) return command;
  const char* const error = command->check(request);
  if (error == nullptr) return command;
  replies.error(error);
  return nullptr;
}

}  // namespace

std::span<const Command> all_commands() noexcept { return command_table().for_clients(); }

const Command* find_logged_command(std::string_view name) noexcept {
  return command_table().find(name);
}

const Command* find_command(std::string_view name) noexcept {
  const Command* const command = find_logged_command(name);
  return command == nullptr || command->has(command_flag::internal) ? nullptr : command;
}

const Command* identify_request(const RequestParser& request, Reply& replies) {
  return with_arity(find_command(request[0]), request, replies);
}

const Command* check_request(const RequestParser& request, Reply& replies) {
  return with_arguments(identify_request(request, replies), request, replies);
}

const Command* check_logged_request(const RequestParser& request, Reply& replies) {
  return with_arguments(with_arity(find_logged_command(request[0]), request, replies), request,
                        replies);
}

bool is_word(std::string_view text, std::string_view lower) noexcept {
  return std::ranges::equal(
      text, lower, [](char letter, char expected) { return lower_case(letter) == expected; });
}

bool parse_integer(std::string_view text, std::int64_t& number) noexcept {
  if (text == "0") {
    number = 0;
    return true;
  }
  constexpr std::size_t longest = 20;  // `from_chars` would read all digits of a long value
  if (text.size() > longest) return false;
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  if (digits.empty() || digits.front() < '1' || digits.front() > '9') return false;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  return parsed.ec == std::errc() && parsed.ptr == end;
}

}  // namespace piccolo::store
