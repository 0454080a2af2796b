#include "store/client.hpp"

#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

#include "piccolo/core/error.hpp"
#include "store/model_resp.hpp"

namespace piccolo::sim {
namespace {

using Command = StoreModel::Command;
using std::chrono::milliseconds;

// Groups from 0 are shared; those of the clients follow.
constexpr std::uint32_t groups_max = 1000;  // shared, and of each client
constexpr std::uint32_t shared_at_once = 2;
constexpr std::uint32_t unknown_writes_max = 12;
constexpr std::size_t pipelined_max = 5;

constexpr Duration thinks_least = milliseconds(1);
constexpr Duration thinks_most = milliseconds(60);

// Of the values of one client. INCR and DECRBY change a number by less than `value_distance`.
constexpr std::int64_t values_max = 1'000'000'000;
constexpr std::int64_t value_distance = 1'000;

// The time-outs of clients are longer and shorter than those of the nodes.
Duration draw_patience(Duration request_timeout, Draws draws) {
  return draws.chance(1, 2) ? request_timeout + request_timeout / 4 : request_timeout / 2;
}

// For the node that was asked, or for another member.
bool is_too_new(std::string_view error) {
  return error.starts_with("ERR unknown command") || error.starts_with("EXECABORT ") ||
         error.contains(" needs data version ") || error.starts_with("ERR The leader got ");
}

}  // namespace

StoreClient::StoreClient(Env& env, StoreClients& all, std::size_t number)
    : env_(env),
      all_(all),
      number_(number),
      name_(fmt::format("c{}", number + 1)),
      draws_(env.random.stream("requests")),
      patience_(draw_patience(all.service.request_timeout, env.random.stream("patience"))),
      connection_(env),
      lock_(all.lock, name_),
      node_(number % all.service.nodes.size()),
      own_group_(static_cast<std::uint32_t>(number + 1) * groups_max) {}

Task<void> StoreClient::run() {
  for (;;) {
    const bool is_last = all_.faults_have_ended();
    const bool locks =
        !is_last && all_.lock.lease > Duration(0) && connection_.is_open() && draws_.chance(1, 2);
    Task<bool> turn = locks ? use_lock() : talk();
    const bool served = co_await std::move(turn);
    if (served && is_last) break;
    if (!served || draws_.chance(1, 16)) {
      connection_.close();
      // In turn after the faults, because some nodes may stay faulty.
      const std::size_t nodes = all_.service.nodes.size();
      node_ = is_last ? (node_ + 1) % nodes : draws_.below(nodes);
    }
    const auto slept = co_await env_.clock.sleep_for(draws_.between(thinks_least, thinks_most));
    if (!slept) co_return;
  }
  all_.finished[number_] = true;
}

// Returns whether all requests were answered.
Task<bool> StoreClient::talk() {
  bool logs_in = false;
  if (!connection_.is_open()) {
    const auto opened =
        co_await connection_.open(all_.service.nodes[node_], patience_, &all_.service.tls);
    if (!opened) co_return false;
    // Some forget the password. Then their commands must not be executed.
    logs_in = all_.faults_have_ended() || draws_.chance(15, 16);
  }
  choose_requests();
  std::string bytes = encode(logs_in);
  std::vector<store::ReplyValue> replies;
  const std::size_t count = requests_.back().reply + 1;
  const auto done = co_await connection_.exchange(std::move(bytes), count, patience_, &replies);
  if (!done && done.error() == Errc::damaged_data) violated("replies", 0, "not a reply");
  co_return take(std::move(replies));
}

Task<bool> StoreClient::use_lock() {
  const CommandWords words = lock_.next_request(draws_, env_.clock.now());
  const std::vector<std::string_view> arguments(words.begin(), words.end());
  std::string bytes;
  store::append_request(bytes, arguments);
  std::vector<store::ReplyValue> replies;
  const auto done = co_await connection_.exchange(std::move(bytes), 1, patience_, &replies);
  if (!done) co_return false;
  const std::string complaint = lock_.take(replies[0], env_.clock.now());
  if (!complaint.empty()) all_.violated("locks", complaint);
  co_return replies[0].type != store::ReplyValue::Type::error;
}

// ---- requests ----

void StoreClient::choose_requests() {
  requests_.clear();
  if (all_.faults_have_ended()) {
    choose_last_requests();
  } else {
    const std::size_t count = draws_.chance(1, 4) ? draws_.between(2, pipelined_max) : 1;
    while (requests_.size() < count) {
      const bool own = draws_.chance(1, 3);
      const auto shared = static_cast<std::uint32_t>(draws_.below(shared_at_once));
      requests_.push_back({draw_request(own ? own_group_ : all_.shared_group + shared)});
    }
  }
  for (Request& request : requests_) {
    if (request.input.group >= groups_max) continue;
    request.id = all_.history.call(name_, request.input, env_.clock.now());
  }
}

// One write, and reads that find all that was lost.
void StoreClient::choose_last_requests() {
  Input write{.command = Command::set, .group = own_group_};
  write.values[0] = new_value();
  requests_.push_back({write});
  requests_.push_back({Input{.command = Command::get, .group = own_group_, .last = 1}});
  for (std::uint32_t group = 0; group < all_.shared_group + shared_at_once; ++group) {
    requests_.push_back({Input{.command = Command::get, .group = group, .last = 1}});
  }
}

StoreValue StoreClient::new_value() {
  const auto first = static_cast<std::int64_t>(number_ + 1) * values_max;
  const bool is_text = draws_.chance(1, 4);
  return {is_text ? StoreValue::Kind::text : StoreValue::Kind::number,
          first + ++values_ * value_distance};
}

StoreModel::Input StoreClient::draw_request(std::uint32_t group) {
  constexpr std::array commands{Command::get, Command::get,    Command::get,    Command::set,
                                Command::set, Command::set,    Command::set,    Command::add,
                                Command::add, Command::remove, Command::exists, Command::length};
  Input input{.command = commands[draws_.below(commands.size())], .group = group};
  input.first = input.last = static_cast<std::uint8_t>(draws_.below(2));
  const bool one = input.command == Command::add || input.command == Command::length;
  if (!one && draws_.chance(1, 4)) {
    input.first = 0;
    input.last = 1;
  }
  if (input.command == Command::add) {
    input.amount = draws_.chance(1, 2) ? 1 : -static_cast<std::int64_t>(draws_.between(2, 9));
  }
  if (input.command != Command::set) return input;
  for (std::size_t key = input.first; key <= input.last; ++key) input.values[key] = new_value();
  if (input.first != input.last) return input;
  input.only = static_cast<StoreModel::Only>(draws_.chance(1, 2) ? 0 : draws_.below(3));
  input.gets_old = draws_.chance(1, 4);
  return input;
}

std::string StoreClient::encode(bool with_password) {
  std::string bytes;
  if (with_password) store::append_request(bytes, {"AUTH", all_.service.password});
  std::size_t count = with_password ? 1 : 0;
  for (Request& request : requests_) {
    const Input& input = request.input;
    request.is_grouped = input.first != input.last && !all_.faults_have_ended() &&
                         (input.command == Command::get || input.command == Command::set) &&
                         draws_.chance(2, 3);
    if (request.is_grouped) {
      count += append_grouped(bytes, input,
                              draws_.chance(1, 2) ? Grouping::transaction : Grouping::script);
    } else {
      const std::size_t begin = bytes.size();
      append_request(bytes, input);
      if (input.command == Command::set && all_.late_writes != nullptr)
        all_.late_writes->announce(bytes.substr(begin), connection_.local_endpoint());
      ++count;
    }
    request.reply = count - 1;
  }
  return bytes;
}

// ---- replies ----

// Returns whether all were answered.
bool StoreClient::take(std::vector<store::ReplyValue> replies) {
  const std::uint64_t before = all_.answered;
  for (std::size_t request = 0; request < requests_.size(); ++request) {
    if (requests_[request].reply >= replies.size()) {
      take_unknown(request);
      continue;
    }
    const store::ReplyValue& reply = replies[requests_[request].reply];
    const std::string_view code = std::string_view(reply.text).substr(0, reply.text.find(' '));
    const bool is_error = reply.type == store::ReplyValue::Type::error;
    if (is_error && code == "UNKNOWN") {
      take_unknown(request);
    } else if (is_error && (code == "TRYAGAIN" || code == "NOAUTH" || code == "DISKFULL" ||
                            reply.text.starts_with("ERR too many long values") ||
                            (requests_[request].is_grouped && is_too_new(reply.text)))) {
      take_refusal(request);
    } else if (const auto output = store_output(reply)) {
      take_answer(request, *output);
    } else {
      violated("replies", request, reply.text);
    }
  }
  return all_.answered - before == requests_.size();
}

void StoreClient::take_answer(std::size_t request, const Output& output) {
  const Input& input = requests_[request].input;
  ++all_.answered;
  if (input.group < groups_max) {
    all_.history.returned(requests_[request].id, output, env_.clock.now());
  } else if (input.group == own_group_) {
    const auto [after, expected] = StoreModel::execute(own_, input);
    own_ = after;
    if (output == expected) return;
    violated("own_keys", request,
             fmt::format("the reply must be: {}", StoreModel::describe(input, expected)));
  }
}

void StoreClient::take_refusal(std::size_t request) {
  ++all_.refused;
  if (requests_[request].input.group < groups_max) all_.history.failed(requests_[request].id);
}

void StoreClient::take_unknown(std::size_t request) {
  ++all_.unknown;
  const Input& input = requests_[request].input;
  if (input.group == own_group_) {
    ++own_group_;
    own_ = {};
  } else if (input.group >= all_.shared_group && input.group < groups_max &&
             !StoreModel::only_observes(input, {}) && ++all_.unknown_writes == unknown_writes_max) {
    all_.shared_group += shared_at_once;
    all_.unknown_writes = 0;
  }
}

void StoreClient::violated(const char* invariant, std::size_t request, const std::string& what) {
  all_.violated(invariant, fmt::format("{}: {}; {}", name_,
                                       StoreModel::describe(requests_[request].input, {}), what));
}

}  // namespace piccolo::sim
