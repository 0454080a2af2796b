#include "clients/subcommands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "clients/discovery.hpp"
#include "clients/session.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/glob.hpp"
#include "protocol/introspection.hpp"

namespace piccolo::store {
namespace {

// ---- CLIENT ----

void client_id(SessionCall& call) {
  call.reply().integer(static_cast<std::int64_t>(call.session.id));
}

void client_getname(SessionCall& call) {
  if (call.session.name.empty()) return call.reply().null();
  call.reply().bulk(call.session.name);
}

void set_client_text(const SessionCall& call, std::string& field) {
  const std::string_view text = call.request[call.request.size() - 1];
  if (const char* const error = client_name_error(text)) return call.reply().error(error);
  field = text;
  call.reply().ok();
}

void client_setname(SessionCall& call) { set_client_text(call, call.session.name); }

void client_setinfo(SessionCall& call) {
  const std::string_view what = call.request[2];
  if (is_word(what, "lib-name")) return set_client_text(call, call.session.library);
  if (is_word(what, "lib-ver")) return set_client_text(call, call.session.library_version);
  call.reply().error(fmt::format("ERR Unrecognized option '{}'", what.substr(0, 128)));
}

std::string client_line(const Session& session) {
  const Transaction& transaction = session.transaction;
  const auto queued =
      static_cast<std::int64_t>(transaction.count + transaction.connection_commands.size());
  const char* const other_flags = session.subscriber.size() > 0 ? "P" : "N";
  return fmt::format(
      "id={} addr={} name={} flags={} db=0 sub={} psub={} multi={} user=default resp={} "
      "lib-name={} lib-ver={}\n",
      session.id, session.peer, session.name, transaction.is_open ? "x" : other_flags,
      session.subscriber.size(Topic::channel), session.subscriber.size(Topic::pattern),
      transaction.is_open ? queued : -1, session.protocol, session.library,
      session.library_version);
}

void client_info(SessionCall& call) { call.reply().text(client_line(call.session)); }

void client_list(SessionCall& call) {
  if (call.request.size() > 2) return call.reply().error("ERR CLIENT LIST takes no filters here");
  std::string lines;
  for (const auto& [id, session] : call.session.context.sessions) lines += client_line(*session);
  call.reply().text(lines);
}

// No client changes the time of a key's last use, because none is kept.
void client_no_touch(SessionCall& call) {
  if (is_word(call.request[2], "on") || is_word(call.request[2], "off")) return call.reply().ok();
  call.reply().error(syntax_error);
}

// ---- COMMAND ----

void command_count(SessionCall& call) {
  call.reply().integer(static_cast<std::int64_t>(all_commands().size()));
}

void command_info(SessionCall& call) {
  Reply reply = call.reply();
  if (call.request.size() <= 2) {
    reply.array(all_commands().size());
    for (const Command& command : all_commands()) describe_command(command, reply);
    return;
  }
  reply.array(call.request.size() - 2);
  for (std::size_t index = 2; index < call.request.size(); ++index) {
    if (const Command* const command = find_command(call.request[index])) {
      describe_command(*command, reply);
    } else {
      reply.null();
    }
  }
}

// ---- CONFIG ----

using Setting = std::pair<std::string_view, std::string>;
constexpr std::string_view events_setting = "notify-keyspace-events";

// Those of Redis that clients ask for, with the values that describe the store.
std::vector<Setting> settings_of(const SessionContext& context) {
  const ClientOptions& options = context.options;
  return {{"appendfsync", "always"},
          {"appendonly", "yes"},
          {"databases", "1"},
          {"maxclients", std::to_string(options.connections_max)},
          {"maxmemory-clients", std::to_string(options.buffer_bytes)},
          {"maxmemory-policy", "noeviction"},
          {events_setting, context.subscriptions.event_filter.text()},
          {"proto-max-bulk-len", std::to_string(options.limits.bytes)},
          {"save", ""},
          {"timeout", "0"}};
}

void config_get(SessionCall& call) {
  std::vector<Setting> settings = settings_of(call.session.context);
  std::int64_t steps_left = 100'000;
  std::erase_if(settings, [&](const Setting& setting) {
    for (std::size_t index = 2; index < call.request.size(); ++index) {
      const std::string_view asked = call.request[index];
      if (is_word(asked, setting.first)) return false;
      if (match_glob(asked, setting.first, steps_left).value_or(false)) return false;
    }
    return true;
  });
  Reply reply = call.reply();
  reply.map(settings.size());
  for (const auto& [name, value] : settings) {
    reply.bulk(name);
    reply.bulk(value);
  }
}

// Of the other settings, only the present value is accepted. Returns the text of an error, or null.
const char* take_setting(const Setting& setting, std::string_view value, EventFilter& filter) {
  if (setting.first != events_setting) {
    return is_word(value, setting.second) ? nullptr : "can't set immutable config";
  }
  return filter.parse(value);
}

void config_set(SessionCall& call) {
  const RequestParser& request = call.request;
  if (request.size() % 2 == 1) return call.reply().error(syntax_error);
  const std::vector<Setting> settings = settings_of(call.session.context);
  EventFilter filter = call.session.context.subscriptions.event_filter;
  for (std::size_t index = 2; index < request.size(); index += 2) {
    const auto found = std::ranges::find_if(
        settings, [&](const Setting& setting) { return is_word(request[index], setting.first); });
    if (found == settings.end()) {
      return call.reply().error(
          fmt::format("ERR Unknown option or number of arguments for CONFIG SET - '{}'",
                      request[index].substr(0, 128)));
    }
    if (const char* const error = take_setting(*found, request[index + 1], filter)) {
      return call.reply().error(fmt::format(
          "ERR CONFIG SET failed (possibly related to argument '{}') - {}", found->first, error));
    }
  }
  call.session.context.subscriptions.event_filter = filter;
  call.reply().ok();
}

// ---- PUBSUB ----

void pubsub_channels(SessionCall& call) {
  constexpr std::int64_t steps_max = 4'000'000;
  if (call.request.size() > 3) {
    return call.reply().error(fmt::format(
        "ERR unknown subcommand or wrong number of arguments for '{}'. Try PUBSUB HELP.",
        call.request[1]));
  }
  const std::string_view pattern = call.request.size() == 3 ? call.request[2] : "*";
  std::int64_t steps_left = steps_max;
  std::vector<std::string_view> names;
  for (const auto& [name, subscribers] : call.session.context.subscriptions.channels()) {
    steps_left -= static_cast<std::int64_t>(name.size());
    const std::optional<bool> matches = match_glob(pattern, name, steps_left);
    if (!matches) {
      return call.reply().error(
          fmt::format("ERR listing the channels takes more than {} steps", steps_max));
    }
    if (*matches) names.emplace_back(name);
  }
  call.reply().array(names.size());
  for (const std::string_view name : names) call.reply().bulk(name);
}

void pubsub_numpat(SessionCall& call) {
  call.reply().integer(static_cast<std::int64_t>(call.session.context.subscriptions.patterns()));
}

void pubsub_numsub(SessionCall& call) {
  const Subscriptions::Index& channels = call.session.context.subscriptions.channels();
  Reply reply = call.reply();
  reply.array(2 * (call.request.size() - 2));
  for (std::size_t index = 2; index < call.request.size(); ++index) {
    const auto found = channels.find(call.request[index]);
    reply.bulk(call.request[index]);
    reply.integer(found == channels.end() ? 0 : static_cast<std::int64_t>(found->second.size()));
  }
}

void list_subcommands(SessionCall& call);

// COMMAND DOCS is missing on purpose: redis-cli then uses its own texts.
constexpr std::array server_subcommands{
    Subcommand{"client", "getname", 2, client_getname},
    Subcommand{"client", "id", 2, client_id},
    Subcommand{"client", "info", 2, client_info},
    Subcommand{"client", "list", -2, client_list},
    Subcommand{"client", "no-touch", 3, client_no_touch},
    Subcommand{"client", "setinfo", 4, client_setinfo},
    Subcommand{"client", "setname", 3, client_setname},
    Subcommand{"command", "count", 2, command_count},
    Subcommand{"command", "info", -2, command_info},
    Subcommand{"config", "get", -3, config_get},
    Subcommand{"config", "set", -4, config_set},
    Subcommand{"pubsub", "channels", -2, pubsub_channels},
    Subcommand{"pubsub", "numpat", 2, pubsub_numpat},
    Subcommand{"pubsub", "numsub", -2, pubsub_numsub},
};

const std::vector<Subcommand>& all_subcommands() {
  static const std::vector<Subcommand> all = [] {
    std::vector<Subcommand> rows(server_subcommands.begin(), server_subcommands.end());
    for (const auto group : {cluster_subcommands(), sentinel_subcommands()})
      rows.insert(rows.end(), group.begin(), group.end());
    for (const char* const command :
         {"client", "cluster", "command", "config", "pubsub", "sentinel"}) {
      rows.push_back({command, "help", 2, list_subcommands});
    }
    return rows;
  }();
  return all;
}

std::string in_capitals(std::string_view name) {
  std::string text(name);
  for (char& letter : text) {
    if (letter >= 'a' && letter <= 'z') letter = static_cast<char>(letter - 'a' + 'A');
  }
  return text;
}

void list_subcommands(SessionCall& call) {
  std::vector<std::string> lines{in_capitals(call.request[0]) +
                                 " <subcommand> [<arg> ...]. Subcommands are:"};
  for (const Subcommand& each : all_subcommands()) {
    if (is_word(call.request[0], each.command)) lines.push_back(in_capitals(each.name));
  }
  call.reply().array(lines.size());
  for (const std::string& line : lines) call.reply().simple(line);
}

// Null after it has appended the error.
const Subcommand* find_subcommand(const RequestParser& request, Reply& reply) {
  const std::string_view name = request.size() > 1 ? request[1] : "info";  // COMMAND alone
  const auto found = std::ranges::find_if(all_subcommands(), [&](const Subcommand& each) {
    return is_word(request[0], each.command) && is_word(name, each.name);
  });
  if (found == all_subcommands().end()) {
    reply.error(unknown_subcommand(name, in_capitals(request[0])));
    return nullptr;
  }
  const int arguments = std::max(2, static_cast<int>(request.size()));
  if (found->arity < 0 ? arguments >= -found->arity : arguments == found->arity) return &*found;
  reply.error(wrong_arity(fmt::format("{}|{}", found->command, found->name)));
  return nullptr;
}

}  // namespace

bool check_subcommand(const Command& command, const RequestParser& request, Reply& reply) {
  return command.serve != serve_subcommand || find_subcommand(request, reply) != nullptr;
}

void serve_subcommand(SessionCall& call) {
  Reply reply = call.reply();
  if (const Subcommand* const found = find_subcommand(call.request, reply)) found->serve(call);
}

const char* client_name_error(std::string_view name) noexcept {
  if (name.size() > 1024) return "ERR Client names have at most 1024 bytes.";
  const auto is_visible = [](char letter) { return letter >= '!' && letter <= '~'; };
  return std::ranges::all_of(name, is_visible)
             ? nullptr
             : "ERR Client names cannot contain spaces, newlines or special characters.";
}

}  // namespace piccolo::store
