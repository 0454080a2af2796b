#include "command/arguments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <ranges>

#include "piccolo/config/printable.hpp"
#include "piccolo/config/quantities.hpp"

namespace piccolo::replication::detail {
namespace {

// The kinds of commands, as bits. Each option belongs to some of them.
constexpr unsigned for_serve = 1;
constexpr unsigned for_restore = 2;
constexpr unsigned for_clients = 4;

struct CommandRow {
  std::string_view name;
  std::string_view operands;  // "..." at the end allows any number of further ones
  unsigned kind;
  std::string_view timeout;  // the default
  std::string_view about;
};

constexpr std::array command_rows{
    CommandRow{"serve", "", for_serve, "", "Run a member until SIGTERM or Ctrl-C"},
    CommandRow{"status", "", for_clients, "2s",
               "Show the state of each member; fail unless all are ready"},
    CommandRow{"call", "REQUEST VALUE...", for_clients, "10s",
               "Execute a command or query, and print its reply"},
    CommandRow{"add-member", "ADDRESS", for_clients, "60s",
               "Add a member that is running with an empty directory"},
    CommandRow{"remove-member", "ADDRESS", for_clients, "60s", "Remove a member"},
    CommandRow{"transfer-leadership", "ADDRESS", for_clients, "10s", "Make this member the leader"},
    CommandRow{"backup", "FILE", for_clients, "600s", "Write a backup of the state to a file"},
    CommandRow{"restore", "FILE", for_restore, "",
               "Create a new group with one member from a backup"}};

struct OptionRow {
  std::string_view name;
  std::string_view value;
  unsigned kinds;
  bool is_required;
  std::string_view fallback;
  std::string_view about;
};

constexpr unsigned for_members = for_serve | for_restore;
constexpr std::array option_rows{
    OptionRow{"directory", "DIR", for_members, true, "", "Where this member keeps its files"},
    OptionRow{"address", "HOST:PORT", for_members, true, "",
              "Where the other members reach this one"},
    OptionRow{"client-port", "PORT", for_serve, true, "",
              "Where clients connect, on the same host"},
    OptionRow{"members", "HOST:PORT,...", for_serve, true, "", "The --address of each member"},
    OptionRow{"listen-host", "HOST", for_serve, false, "",
              "Listen here instead of on the host of --address"},
    OptionRow{"metrics", "IP:PORT", for_serve, false, "",
              "Serve /metrics, /livez and /readyz here"},
    OptionRow{"to", "HOST:PORT,...", for_clients, true, "",
              "The members' hosts with their client ports"},
    OptionRow{"timeout", "TIME", for_clients, false, "", "Give up after this time"},
    OptionRow{"identity", "NAME", for_serve | for_clients, false, "",
              "Use TLS, with the files NAME.crt and NAME.key"},
    OptionRow{"ca", "FILE", for_serve | for_clients, false, "",
              "The authority's certificate; by default ca.crt beside the identity"},
    OptionRow{"leader-timeout", "TIME", for_serve, false, "500ms",
              "Elect a new leader after this much silence"},
    OptionRow{"log-bytes", "SIZE", for_serve, false, "16MiB",
              "Take a snapshot when the log has grown by this much"},
    OptionRow{"request-bytes-max", "SIZE", for_serve, false, "1MiB",
              "Refuse larger commands and queries"},
    OptionRow{"session-timeout", "TIME", for_serve, false, "600s",
              "Forget an idle client's replies after this time"},
    OptionRow{"log-level", "LEVEL", for_serve | for_clients, false, "",
              "debug, info, warn, error or off"}};

const CommandRow& command_row(std::string_view name) {
  const auto* const row = std::ranges::find(command_rows, name, &CommandRow::name);
  if (row == command_rows.end()) {
    throw UsageError(
        fmt::format("unknown command `{}`; use one of {}", printable(name),
                    fmt::join(command_rows | std::views::transform(&CommandRow::name), ", ")));
  }
  return *row;
}

std::string_view fallback_of(const OptionRow& option, const CommandRow& command) {
  return option.name == "timeout" ? command.timeout : option.fallback;
}

}  // namespace

Arguments::Arguments(const std::vector<std::string>& words) {
  if (words.empty()) throw UsageError("missing command; --help lists them");
  wants_help_ = words[0] == "--help" || words[0] == "-h" || words[0] == "help";
  if (wants_help_) return;
  const CommandRow& command = command_row(words[0]);
  command_ = command.name;
  bool has_options = true;  // until `--`
  for (std::size_t at = 1; at < words.size() && !wants_help_; ++at) {
    const std::string& word = words[at];
    if (has_options && (word == "--help" || word == "-h")) {
      wants_help_ = true;
    } else if (!has_options || !word.starts_with("--")) {
      operands_.push_back(word);
    } else if (word == "--") {
      has_options = false;
    } else {
      const std::size_t equals = word.find('=');
      const std::string name = word.substr(2, equals - 2);
      const auto* const option = std::ranges::find(option_rows, name, &OptionRow::name);
      if (option == option_rows.end() || (option->kinds & command.kind) == 0)
        throw UsageError(
            fmt::format("`{0}` has no option --{1}; see `{0} --help`", command_, printable(name)));
      std::string value;
      if (equals != std::string::npos) {
        value = word.substr(equals + 1);
      } else if (at + 1 < words.size() && !words[at + 1].starts_with("--")) {
        value = words[++at];
      }
      if (value.empty())
        throw UsageError(fmt::format("--{0} needs a value: --{0} {1}", name, option->value));
      if (!values_.emplace(name, value).second)
        throw UsageError(fmt::format("--{} is given twice; keep one", name));
    }
  }
  if (!wants_help_) check_complete();
}

void Arguments::check_complete() {
  const CommandRow& command = command_row(command_);
  const std::size_t least = command.operands.empty() ? 0 : 1;
  if (operands_.size() < least)
    throw UsageError(fmt::format("missing argument; use `{} {}`", command_, command.operands));
  if (operands_.size() > least && !command.operands.ends_with("..."))
    throw UsageError(fmt::format("unexpected argument `{}`; see `{} --help`",
                                 printable(operands_[least]), command_));
  for (const OptionRow& option : option_rows) {
    if ((option.kinds & command.kind) == 0 || has(option.name)) continue;
    if (option.is_required)
      throw UsageError(
          fmt::format("`{}` needs --{} {}. {}", command_, option.name, option.value, option.about));
    if (const std::string_view fallback = fallback_of(option, command); !fallback.empty())
      values_.emplace(option.name, fallback);
  }
  if (has("ca") && !has("identity"))
    throw UsageError("--ca needs --identity NAME too, because both sides show a certificate");
}

const std::string& Arguments::text(std::string_view option) const {
  return values_.at(std::string(option));
}

HostPort parse_address(std::string_view text, std::string_view place) {
  Result<HostPort> address = HostPort::parse(text);
  if (address) return *std::move(address);
  throw UsageError(fmt::format("{}: `{}` is not a host with a port, such as 10.0.0.1:7000", place,
                               printable(text)));
}

HostPort Arguments::address(std::string_view option) const {
  return parse_address(text(option), fmt::format("--{}", option));
}

std::vector<HostPort> Arguments::addresses(std::string_view option) const {
  std::vector<HostPort> all;
  for (const auto part : std::views::split(text(option), ',')) {
    std::string word(part.begin(), part.end());
    std::erase(word, ' ');
    all.push_back(parse_address(word, fmt::format("--{}", option)));
  }
  return all;
}

std::uint16_t Arguments::port(std::string_view option) const {
  const std::string& word = text(option);
  std::uint16_t number = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  if (error == std::errc() && end == word.data() + word.size() && number != 0) return number;
  throw UsageError(
      fmt::format("--{}: `{}` is not a port from 1 to 65535", option, printable(word)));
}

Duration Arguments::duration(std::string_view option) const {
  const Result<Duration> value = parse_duration(text(option));
  if (value && *value > Duration(0)) return *value;
  throw UsageError(fmt::format("--{}: `{}` is not a positive time such as 500ms or 10s", option,
                               printable(text(option))));
}

std::uint64_t Arguments::size(std::string_view option) const {
  if (const std::optional<std::uint64_t> value = parse_size(text(option))) return *value;
  throw UsageError(
      fmt::format("--{}: `{}` is not a size such as 16MiB", option, printable(text(option))));
}

std::string list_requests(const MachineType& type) {
  std::string text;
  for (const RequestType& request : type.requests) {
    text.append(text.empty() ? "" : ", ").append(request.name);
    for (std::size_t field = 0; request.shape != nullptr; ++field) {
      const std::string_view name = request.shape(field, 0).name;
      if (name.empty()) break;
      text += ' ';
      for (const char letter : name)
        text += static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    }
  }
  return text;
}

std::string help_text(std::string_view program, std::string_view command, const MachineType& type) {
  if (command.empty()) {
    std::string text = fmt::format(
        "The replicated service {}, version {}.\n\nUsage: {} COMMAND [OPTION...]\n\nCommands:\n",
        type.name, type.version, program);
    for (const CommandRow& row : command_rows)
      text += fmt::format("  {:<29} {}\n", fmt::format("{} {}", row.name, row.operands), row.about);
    return text + fmt::format("\n`{} COMMAND --help` lists the options of a command.\n", program);
  }
  const CommandRow& row = command_row(command);
  std::string text = fmt::format("{}.\n\nUsage: {} {} [OPTION...] {}\n\nOptions:\n", row.about,
                                 program, row.name, row.operands);
  for (const OptionRow& option : option_rows) {
    if ((option.kinds & row.kind) == 0) continue;
    const std::string_view fallback = fallback_of(option, row);
    const std::string remark = option.is_required ? " (required)"
                               : fallback.empty() ? ""
                                                  : fmt::format(" (default: {})", fallback);
    text += fmt::format("  {:<26} {}{}\n", fmt::format("--{} {}", option.name, option.value),
                        option.about, remark);
  }
  if (command == "call") text += fmt::format("\nRequests: {}\n", list_requests(type));
  return text;
}

}  // namespace piccolo::replication::detail
