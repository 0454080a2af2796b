// The commands that talk to a running group.

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <span>
#include <utility>

#include "command/commands.hpp"
#include "command/group_status.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/consensus/detail/offline.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/os/file_replacement.hpp"
#include "piccolo/replication/client.hpp"

namespace piccolo::replication::detail {
namespace {

// One run of a command. Its tasks throw like the commands.
class ClientCommand {
 public:
  ClientCommand(const Arguments& arguments, const MachineType& type)
      : arguments_(arguments),
        type_(type),
        members_(arguments.addresses("to")),
        timeout_(arguments.duration("timeout")) {}

  Task<void> run(Env& env);
  int exit_code() const noexcept { return has_finished_ ? exit_code_ : exit_unknown_outcome; }

 private:
  Task<void> call(ClientBase& client) const;
  Task<void> change_members(ClientBase& client) const;
  Task<void> backup(ClientBase& client) const;
  Task<void> status(Env& env, ClientBase& client);
  Task<void> ask_status(ClientBase& client, const HostPort& member, Result<Status>& status) const;

  const Arguments& arguments_;
  const MachineType& type_;
  const std::vector<HostPort> members_;
  const Duration timeout_;
  int exit_code_ = 0;
  bool has_finished_ = false;  // a second signal destroys the task
};

// `has_effects` is false for a request that changes nothing.
[[noreturn]] void throw_failure(std::string_view what, const std::error_code& error,
                                bool has_effects) {
  const std::string why = is_canceled(error) ? "it was interrupted" : error_name(error);
  if (has_effects && may_have_been_executed(error))
    throw UnknownOutcome(fmt::format("the outcome of `{}` is unknown: {}", what, why));
  throw std::runtime_error(fmt::format("`{}` has failed, and nothing was changed: {}", what, why));
}

Task<void> ClientCommand::run(Env& env) {
  ClientOptions options;
  if (const auto read_identity = identity_reader(arguments_)) options.identity = read_identity();
  ClientBase client(env, type_.name, members_, options);
  Scope scope(env.executor);
  scope.spawn(client.run());
  const std::string& command = arguments_.command();
  Task<void> work = command == "call"     ? call(client)
                    : command == "backup" ? backup(client)
                    : command == "status" ? status(env, client)
                                          : change_members(client);
  co_await std::move(work);
  has_finished_ = true;
  // The reply is printed, so a failure only means that the session stays until it expires.
  static_cast<void>(std::fflush(stdout));
  co_await client.close_session(std::chrono::milliseconds(500));
  scope.cancel();
  co_await scope.join();
}

Task<void> ClientCommand::call(ClientBase& client) const {
  const std::vector<std::string>& words = arguments_.operands();
  const auto request = std::ranges::find(type_.requests, words.front(), &RequestType::name);
  if (request == type_.requests.end())
    throw UsageError(fmt::format("{} has no request `{}`; use one of {}", type_.name,
                                 printable(words.front()), list_requests(type_)));
  const auto body = request->from_words(std::span(words).subspan(1));
  if (!body) throw UsageError(fmt::format("`{}` {}", request->name, one_line(body.error())));
  const auto send = request->is_watch   ? &ClientBase::watch_encoded
                    : request->is_query ? &ClientBase::read_encoded
                                        : &ClientBase::propose_encoded;
  Task<Result<std::string>> exchange =
      (client.*send)(words.front(), request->since, *body, timeout_);
  const Result<std::string> reply = co_await std::move(exchange);
  if (!reply) throw_failure(request->name, reply.error(), !request->is_query);
  // The command has been executed, so a failed write must not throw. `run_any_main` reports it.
  static_cast<void>(std::puts(exact_text_of(*reply, request->reply_shape).c_str()));
}

Task<void> ClientCommand::change_members(ClientBase& client) const {
  const std::string& command = arguments_.typed_command();
  const HostPort address = parse_address(arguments_.operands().front(), command);
  if (std::ranges::count(members_, address) > 0)
    throw UsageError(
        fmt::format("{} is in --to, so it is a client port; give the member's --address", address));
  const bool adds = arguments_.command() == "member add";
  const bool removes = arguments_.command() == "member remove";
  Task<Result<void>> change = adds      ? client.add_member(address, timeout_)
                              : removes ? client.remove_member(address, timeout_)
                                        : client.transfer_leadership(address, timeout_);
  const Result<void> done = co_await std::move(change);
  if (!done && done.error() == Error::outcome_unknown) {
    throw UnknownOutcome(
        fmt::format("`{}` has not been confirmed, but the leader may have carried it out, or may "
                    "still do so. `status` shows whether it reaches {}",
                    command, address));
  }
  if (!done) throw_failure(command, done.error(), true);
  fmt::print("{} {}\n", address,
             adds      ? "is a voting member"
             : removes ? "is no longer a member; stop it"
                       : "is the leader");
}

Task<void> ClientCommand::backup(ClientBase& client) const {
  const std::string& path = arguments_.text("output");
  consensus::require_no_file_of_members(path, "--output");
  consensus::BackupGuard guard = guard_of_output(arguments_, type_);
  os::FileReplacement file(path, {.mode = 0600});
  std::uint64_t bytes = 0;
  const auto write = [&](std::string_view part) {
    if (bytes == 0) guard.begin(part);
    file.write(part);
    bytes += part.size();
  };
  bool is_disputed = false;
  const Result<void> done = co_await client.backup(write, timeout_, &is_disputed);
  if (!done && done.error() == Error::no_leader) {
    throw std::runtime_error(
        fmt::format("`backup` has failed: {}. If the majority is lost for good, stop a remaining "
                    "member and use "
                    "--directory",
                    error_name(done.error())));
  }
  if (!done) throw_failure("backup", done.error(), false);
  if (!file.is_direct()) guard.require_replaceable(is_disputed);
  file.commit();
  fmt::print(file.is_direct() ? stderr : stdout, "wrote {} bytes to {}\n", bytes, path);
}

Task<void> ClientCommand::ask_status(ClientBase& client, const HostPort& member,
                                     Result<Status>& status) const {
  status = co_await client.status(member, timeout_);
}

Task<void> ClientCommand::status(Env& env, ClientBase& client) {
  std::vector<Result<Status>> all(members_.size());
  Scope asking(env.executor);
  for (std::size_t index = 0; index < all.size(); ++index)
    asking.spawn(ask_status(client, members_[index], all[index]));
  co_await asking.join();
  GroupStatus group(type_.name);
  for (std::size_t index = 0; index < all.size(); ++index)
    group.add(members_[index], std::move(all[index]));
  if (group.lacks_leader()) {
    Result<Status> leader = co_await client.status_of_leader(timeout_);
    group.set_leader(std::move(leader));
  }
  if (arguments_.has("json")) {
    fmt::print("{}", group.json());
  } else {
    fmt::print("{}", group.text());
    std::fflush(stdout);  // so that both streams are in order if they go to one file
    fmt::print(stderr, "{}", group.remarks());
  }
  if (!group.is_healthy()) exit_code_ = exit_failed;
}

}  // namespace

int client_command(const Arguments& arguments, const MachineType& type) {
  ClientCommand command(arguments, type);
  RealOptions real;
  real.name = type.name;
  real.log_level = log_level_of(arguments, LogLevel::warn);
  RealWorld world(real);
  world.start(0, [&command](Env& env) { return command.run(env); });
  world.run();
  return command.exit_code();
}

}  // namespace piccolo::replication::detail
