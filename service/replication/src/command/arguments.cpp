#include "command/arguments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <ranges>
#include <span>

#include "piccolo/config/printable.hpp"
#include "piccolo/config/quantities.hpp"

namespace piccolo::replication::detail {
namespace {

// The kinds of commands, as bits. Each option belongs to some of them.
constexpr unsigned for_serve = 1;
constexpr unsigned for_restore = 2;
constexpr unsigned for_status = 4;
constexpr unsigned for_backup = 8;
constexpr unsigned for_requests = 16;
constexpr unsigned for_members = for_serve | for_restore;
constexpr unsigned for_clients = for_status | for_backup | for_requests;

struct CommandRow {
  std::string_view name;
  std::string_view other_name;
  std::string_view operands;  // "..." at the end allows any number of further ones
  unsigned kind;
  std::string_view timeout;  // the default
  std::string_view about;
};

constexpr std::array command_rows{
    CommandRow{"serve", "", "", for_serve, "", "Run a member until SIGTERM or Ctrl-C"},
    CommandRow{"status", "member list", "", for_status, "2s",
               "Show the state of each member; fail unless the group is healthy"},
    CommandRow{"call", "", "REQUEST VALUE...", for_requests, "10s",
               "Execute a command or query, and print its reply"},
    CommandRow{"member add", "add-member", "ADDRESS", for_requests, "60s",
               "Add a member that is running with an empty directory"},
    CommandRow{"member remove", "remove-member", "ADDRESS", for_requests, "60s", "Remove a member"},
    CommandRow{"member lead", "transfer-leadership", "ADDRESS", for_requests, "10s",
               "Make this member the leader"},
    CommandRow{"backup", "", "", for_backup, "600s", "Write a backup of the state to a file"},
    CommandRow{"restore", "", "FILE", for_restore, "",
               "Create a new group with one member from a backup, or from a stopped member's "
               "directory"}};

struct OptionRow {
  std::string_view name;
  std::string_view value;  // empty for a flag
  unsigned kinds;
  bool is_required;
  std::string_view fallback;
  std::string_view about;  // empty if the help does not list it
};

constexpr std::array option_rows{
    OptionRow{"directory", "DIR", for_members, true, "", "Where this member keeps its files"},
    OptionRow{"address", "HOST:PORT", for_members, true, "",
              "Where the other members reach this one"},
    OptionRow{"keep-numbering", "", for_restore, false, "",
              "Keep the backup's format, and repeat the indexes that were given out after it"},
    OptionRow{"allow-repeated-numbers", "", for_restore, false, "",
              "Restore even if the clock cannot ensure new indexes and fencing numbers"},
    OptionRow{"client-port", "PORT", for_serve, true, "",
              "Where clients connect, on the same host"},
    OptionRow{"members", "HOST:PORT,...", for_serve, true, "", "The --address of each member"},
    OptionRow{"listen-host", "HOST", for_serve, false, "",
              "Listen here instead of on the host of --address"},
    OptionRow{"metrics", "IP:PORT", for_serve, false, "",
              "Serve /metrics, /livez and /readyz here"},
    OptionRow{"output", "FILE", for_backup, true, "", "The backup file; -o is the same"},
    OptionRow{"force", "", for_backup, false, "",
              "Replace the file even if it is not an earlier backup of this group, or if the data "
              "is disputed or comes from --directory"},
    OptionRow{"to", "HOST:PORT,...", for_clients, true, "",
              "The members' hosts with their client ports"},
    OptionRow{
        "directory", "DIR", for_backup, false, "",
        "Instead of --to, read a stopped member's directory; it may lack the latest commands"},
    OptionRow{"json", "", for_status, false, "", "Print the result as JSON"},
    OptionRow{"timeout", "TIME", for_clients, false, "", "Give up after this time"},
    OptionRow{"cacert", "FILE", for_serve | for_clients, false, "",
              "The authority's certificate; by default ca.crt beside --cert"},
    OptionRow{"cert", "FILE", for_serve | for_clients, false, "", "Use TLS, with this certificate"},
    OptionRow{"key", "FILE", for_serve | for_clients, false, "", "The certificate's private key"},
    OptionRow{"identity", "NAME", for_serve | for_clients, false, "",
              "Short for --cert NAME.crt --key NAME.key"},
    OptionRow{"tls", "", for_clients, false, "", ""},
    OptionRow{"no-tls", "", for_serve, false, "",
              "Run without TLS, although other machines can then read and change all data"},
    OptionRow{"administrators", "NAME,...", for_serve, false, "",
              "Clients that may change the members or take a backup (default: only members)"},
    OptionRow{"hold-versions", "", for_serve, false, "",
              "Keep the group at its present version and format, so that it can go back"},
    OptionRow{"leader-timeout", "TIME", for_serve, false, "500ms",
              "Elect a new leader after this much silence"},
    OptionRow{"clients-max", "COUNT", for_serve, false, "",
              "Refuse further clients (default: 50000, or what `ulimit -Hn` allows)"},
    OptionRow{"watches-max", "COUNT", for_serve, false, "50000",
              "Let at most this many watches wait"},
    OptionRow{"log-bytes", "SIZE", for_serve, false, "16MiB",
              "Take a snapshot when the log has grown by this much"},
    OptionRow{"request-bytes-max", "SIZE", for_serve, false, "1MiB",
              "Refuse larger commands and queries"},
    OptionRow{"session-timeout", "TIME", for_serve, false, "600s",
              "Forget an idle client's replies after this time"},
    OptionRow{"session-bytes-max", "SIZE", for_serve, false, "64MiB",
              "Forget them earlier if all saved replies exceed this"},
    OptionRow{"compare-interval", "TIME", for_serve, false, "1s",
              "Compare the members' states at most this often"},
    OptionRow{"log-level", "LEVEL", for_serve | for_clients, false, "",
              "debug, info, warn, error or off"}};

const CommandRow& command_row(std::string_view name) {
  const auto* const row = std::ranges::find_if(command_rows, [name](const CommandRow& each) {
    return each.name == name || (each.other_name == name && !name.empty());
  });
  if (row == command_rows.end()) {
    throw UsageError(
        fmt::format("unknown command `{}`; use one of {}", printable(name),
                    fmt::join(command_rows | std::views::transform(&CommandRow::name), ", ")));
  }
  return *row;
}

// Returns null if the command has no such option.
const OptionRow* option_row(std::string_view name, const CommandRow& command) {
  const std::string_view wanted = name == "ca" ? "cacert" : name;
  const auto* const row = std::ranges::find_if(option_rows, [&](const OptionRow& each) {
    return each.name == wanted && (each.kinds & command.kind) != 0;
  });
  return row == option_rows.end() ? nullptr : row;
}

bool asks_for_help(std::string_view word) { return word == "--help" || word == "-h"; }

std::vector<std::string> split_list(const std::string& text) {
  std::vector<std::string> words(text.empty() ? 1 : 0);
  for (const auto part : std::views::split(text, ',')) {
    std::string& word = words.emplace_back(part.begin(), part.end());
    word.erase(0, word.find_first_not_of(' '));
    word.erase(word.find_last_not_of(' ') + 1);
  }
  return words;
}

std::string_view fallback_of(const OptionRow& option, const CommandRow& command) {
  return option.name == "timeout" ? command.timeout : option.fallback;
}

}  // namespace

Arguments::Arguments(const std::vector<std::string>& words) {
  if (words.empty()) throw UsageError("missing command; --help lists them");
  const bool has_two_words = words[0] == "member" && words.size() > 1;
  std::size_t at = has_two_words ? 2 : 1;
  wants_help_ = asks_for_help(words[at - 1]) || words[0] == "help";
  if (wants_help_) return;
  typed_command_ = has_two_words ? "member " + words[1] : words[0];
  command_ = command_row(typed_command_).name;
  for (bool has_options = true; at < words.size() && !wants_help_; ++at) {
    const std::string& word = words[at];
    if (has_options && word == "-h" && command_ == "call" && !operands_.empty()) {
      throw UsageError("`-h` could be a value; put `--` before the values, or use --help");
    }
    if (has_options && asks_for_help(word)) {
      wants_help_ = true;
    } else if (has_options && word == "--") {
      has_options = false;
    } else if (has_options && (word.starts_with("--") || (word == "-o" && command_ == "backup"))) {
      at = take_option(words, at);
    } else {
      operands_.push_back(word);
    }
  }
  if (wants_help_) return;
  take_operands_as_options();
  check_complete();
  check_tls();
}

std::size_t Arguments::take_option(const std::vector<std::string>& words, std::size_t at) {
  const std::string& word = words[at];
  const std::size_t equals = word.find('=');
  const std::string name = word == "-o" ? "output" : word.substr(2, equals - 2);
  const OptionRow* const option = option_row(name, command_row(command_));
  if (option == nullptr)
    throw UsageError(fmt::format("`{0}` has no option --{1}; see `{0} --help`", typed_command_,
                                 printable(name)));
  std::string value;
  if (option->value.empty()) {
    if (equals != std::string::npos) throw UsageError(fmt::format("--{} takes no value", name));
  } else if (equals != std::string::npos) {
    value = word.substr(equals + 1);
  } else if (at + 1 < words.size() && !words[at + 1].starts_with("--")) {
    value = words[++at];
  }
  if (value.empty() && !option->value.empty())
    throw UsageError(fmt::format("--{0} needs a value: --{0} {1}", name, option->value));
  if (!values_.emplace(option->name, value).second)
    throw UsageError(fmt::format("--{} is given twice; keep one", name));
  return at;
}

// `backup FILE` is `backup -o FILE`, and as for the store, the last words can stand for --to.
void Arguments::take_operands_as_options() {
  if (command_ == "backup" && !has("output") && !operands_.empty() &&
      (has("to") || !HostPort::parse(operands_.front()))) {
    values_.emplace("output", operands_.front());
    operands_.erase(operands_.begin());
  }
  const CommandRow& command = command_row(command_);
  const std::size_t own = command.operands.empty() ? 0 : 1;
  if ((command.kind & for_clients) == 0 || command_ == "call" || has("to") ||
      operands_.size() <= own)
    return;
  values_.emplace("to", fmt::format("{}", fmt::join(std::span(operands_).subspan(own), ",")));
  operands_.resize(own);
}

void Arguments::check_complete() {
  const CommandRow& command = command_row(command_);
  const std::size_t least = command.operands.empty() ? 0 : 1;
  if (operands_.size() < least)
    throw UsageError(
        fmt::format("missing argument; use `{} {}`", typed_command_, command.operands));
  if (operands_.size() > least && !command.operands.ends_with("..."))
    throw UsageError(fmt::format("unexpected argument `{}`; see `{} --help`",
                                 printable(operands_[least]), typed_command_));
  const bool is_offline = command.kind == for_backup && has("directory");
  if (is_offline && has("to")) throw UsageError("give either --to or --directory, not both");
  for (const OptionRow& option : option_rows) {
    if ((option.kinds & command.kind) == 0 || has(option.name)) continue;
    if (option.is_required && !(is_offline && option.name == "to"))
      throw UsageError(fmt::format("`{}` needs --{} {}. {}", typed_command_, option.name,
                                   option.value, option.about));
    if (const std::string_view fallback = fallback_of(option, command); !fallback.empty())
      values_.emplace(option.name, fallback);
  }
}

void Arguments::check_tls() {
  if (has("identity")) {
    if (has("cert") || has("key"))
      throw UsageError("--identity stands for --cert and --key; give either it or those two");
    std::string name = text("identity");
    if (name.ends_with(".crt") || name.ends_with(".key")) name.resize(name.size() - 4);
    values_.emplace("cert", name + ".crt");
    values_.emplace("key", name + ".key");
  }
  if (has("cert") != has("key"))
    throw UsageError("a certificate has two files; give both --cert and --key");
  if ((has("cacert") || has("tls") || has("administrators")) && !has("cert"))
    throw UsageError(
        "TLS needs --identity NAME too, because both sides show a certificate; or give --cert and "
        "--key");
  if (has("cert"))
    values_.emplace("cacert",
                    std::filesystem::path(text("cert")).replace_filename("ca.crt").string());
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
  for (std::string word : split_list(text(option))) {
    std::erase(word, ' ');
    all.push_back(parse_address(word, fmt::format("--{}", option)));
  }
  return all;
}

std::vector<std::string> Arguments::names(std::string_view option) const {
  std::vector<std::string> all = split_list(text(option));
  if (std::ranges::count(all, "") == 0) return all;
  throw UsageError(fmt::format("--{}: `{}` has an empty name", option, printable(text(option))));
}

std::size_t Arguments::count(std::string_view option) const {
  const std::string& word = text(option);
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  if (error == std::errc() && end == word.data() + word.size()) return number;
  throw UsageError(fmt::format("--{}: `{}` is not a whole number", option, printable(word)));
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
    if ((option.kinds & row.kind) == 0 || option.about.empty()) continue;
    const std::string_view fallback = fallback_of(option, row);
    const std::string remark = option.is_required ? " (required)"
                               : fallback.empty() ? ""
                                                  : fmt::format(" (default: {})", fallback);
    text += fmt::format("  {:<26} {}{}\n", fmt::format("--{} {}", option.name, option.value),
                        option.about, remark);
  }
  if (command == "call") {
    text += fmt::format(
        "\nRequests: {}\n\nAll words after `--` are values, even if they begin with a dash.\n",
        list_requests(type));
  }
  return text;
}

}  // namespace piccolo::replication::detail
