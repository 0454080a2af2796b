#include "store/workload/pipeline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "store/reference/expected_reply.hpp"
#include "store/workload/data_commands.hpp"

namespace piccolo::sim {
namespace {

std::string as_array(const CommandWords& words) {
  std::string bytes = fmt::format("*{}\r\n", words.size());
  for (const std::string& word : words)
    fmt::format_to(std::back_inserter(bytes), "${}\r\n{}\r\n", word.size(), word);
  return bytes;
}

// As one types it into telnet.
std::string as_typed(std::string_view word, Draws& draws) {
  const auto is_plain = [](char letter) {
    return letter > ' ' && letter <= '~' && letter != '"' && letter != '\'' && letter != '\\';
  };
  if (!word.empty() && std::ranges::all_of(word, is_plain) && draws.chance(3, 4))
    return std::string(word);
  const bool is_single = word.find_first_of("\n\\") == std::string_view::npos && draws.chance(1, 2);
  std::string text(1, is_single ? '\'' : '"');
  for (const char letter : word) {
    const std::size_t named = std::string_view("\n\r\t\a\b\"\\").find(letter);
    if (is_single || is_plain(letter) || letter == ' ') {
      if (letter == '\'') text += '\\';
      text += letter;
    } else if (named != std::string_view::npos) {
      text += {'\\', "nrtab\"\\"[named]};
    } else {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(letter));
    }
  }
  return text + text.front();
}

}  // namespace

void Pipeline::encode(const CommandWords& words) {
  constexpr std::size_t typed_max = 500;
  if (draws_.chance(1, 64)) bytes_ += draws_.chance(1, 2) ? "\r\n" : "*0\r\n";  // get no reply
  const bool is_short =
      words.size() < 10 &&
      std::ranges::all_of(words, [](const std::string& word) { return word.size() < typed_max; });
  if (!is_short || draws_.chance(7, 8)) {
    bytes_ += as_array(words);
    return;
  }
  for (const std::string& word : words) {
    if (&word != words.data()) bytes_ += draws_.chance(1, 8) ? " \t" : " ";
    bytes_ += as_typed(word, draws_);
  }
  bytes_ += draws_.chance(1, 2) ? "\r\n" : "\n";
}

// The name and the options.
CommandWords Pipeline::in_any_case(CommandWords words) {
  constexpr auto options = std::to_array<std::string_view>(
      {"NX",   "XX",      "GET",   "SYNC",  "ASYNC", "EX",   "PX",      "EXAT",
       "PXAT", "KEEPTTL", "IFEQ",  "IFNE",  "GT",    "LT",   "PERSIST", "REPLACE",
       "LOAD", "EXISTS",  "FLUSH", "MATCH", "COUNT", "USAGE"});
  std::uint64_t bits = draws_.next();
  for (std::string& word : words) {
    if (&word != words.data() && std::ranges::find(options, word) == options.end()) continue;
    for (char& letter : word) {
      if ((bits & 1U) != 0 && letter != '_') letter = static_cast<char>(letter - 'A' + 'a');
      bits >>= 1U;
    }
  }
  return words;
}

void Pipeline::add_known(KnownRequest request) {
  if (request.bytes.empty()) encode(request.words);
  bytes_ += request.bytes;
  requests_.push_back(
      {std::move(request.words), session_.protocol(), nullptr, std::move(request.reply)});
}

void Pipeline::add_read(CommandWords words) {
  encode(in_any_case(words));
  requests_.push_back(
      {std::move(words), session_.protocol(), nullptr, session_.refusal().value_or("")});
}

// False if its bytes are not new.
bool Pipeline::add_write(const CommandWords& words) {
  const CommandWords sent = in_any_case(words);
  SentWrite* const write = workload_.announce(as_array(sent), {words, session_.protocol()});
  if (write == nullptr) return false;
  encode(sent);
  const std::optional<std::string> refusal = session_.refusal();
  write->is_refused = refusal || session_.has_ended();
  if (!session_.has_ended())
    requests_.push_back(
        {words, session_.protocol(), refusal ? nullptr : write, refusal.value_or("")});
  return true;
}

void Pipeline::add_random_write() {
  const WritePlace place =
      session_.refusal() || session_.has_ended() ? WritePlace::before_login : WritePlace::alone;
  for (bool is_added = false; !is_added;)
    is_added = add_write(draw_write(workload_, draws_, place));
}

void Pipeline::add_command(CommandWords words) {
  log_in();
  if (is_reference_read(words)) return add_read(std::move(words));
  add_write(words);
}

void Pipeline::add_watch() {
  std::shared_ptr<KeyWatch> earlier = std::exchange(session_.watch, std::make_shared<KeyWatch>());
  if (earlier != nullptr && draws_.chance(1, 3)) {
    add_known({{"UNWATCH"}, resp_okay});
    earlier = nullptr;
  }
  session_.watch->earlier = earlier;
  session_.watch->earliest = workload_.ledger.commit_index();
  CommandWords words{"WATCH"};
  for (std::uint64_t keys = draws_.between(1, 2); keys > 0; --keys)
    words.push_back(draw_key(workload_, draws_));
  if (earlier != nullptr && draws_.chance(1, 2)) words[1] = earlier->keys[0];
  session_.watch->keys.assign(words.begin() + 1, words.end());
  add_read(std::move(words));
  requests_.back().transaction.watch = session_.watch;
}

void Pipeline::add_transaction() {
  Request exec{{"EXEC"}, session_.protocol()};
  exec.transaction.watch = std::exchange(session_.watch, nullptr);
  std::vector<CommandWords>& commands = exec.transaction.commands;
  std::vector<CommandWords> sent;
  std::string queued = "MULTI";
  const bool writes = draws_.chance(3, 4);
  for (std::uint64_t count = draws_.between(1, 4); count > 0; --count) {
    commands.push_back(writes && draws_.chance(2, 3)
                           ? draw_write(workload_, draws_, WritePlace::in_transaction)
                           : draw_read(workload_, draws_));
    queued += as_array(sent.emplace_back(in_any_case(commands.back())));
    if (draws_.chance(1, 8)) sent.push_back(commands.emplace_back(CommandWords{"PING"}));
  }
  if (!exec.transaction.only_reads()) {
    exec.write = workload_.announce(queued, {exec.words, exec.protocol, exec.transaction});
    if (exec.write == nullptr) {
      session_.watch = exec.transaction.watch;
      return;
    }
  }
  add_known({{"MULTI"}, resp_okay});
  for (CommandWords& words : sent) add_known({std::move(words), "+QUEUED\r\n"});
  if (draws_.chance(1, 16)) add_known({{"MULTI"}, "-ERR MULTI calls can not be nested"});
  if (draws_.chance(7, 8)) {
    encode(exec.words);
    return requests_.push_back(std::move(exec));
  }
  if (exec.write != nullptr) exec.write->is_refused = true;
  if (draws_.chance(1, 2)) return add_known({{"DISCARD"}, resp_okay});
  add_known({{draws_.chance(1, 2) ? "GET" : "LPOP"}, "-ERR "});
  add_known({{"EXEC"}, "-EXECABORT "});
}

void Pipeline::add_transaction_step() {
  if (draws_.chance(1, session_.watch == nullptr ? 2 : 4)) return add_watch();
  add_transaction();
}

void Pipeline::log_in() {
  while (session_.refusal()) add_known(session_.draw_recovery(draws_));
}

void Pipeline::add_mixture() {
  if (draws_.chance(7, 8)) log_in();
  const std::size_t end = requests_.size() + (draws_.chance(1, 2) ? 1 : draws_.between(2, 7));
  bool writes = draws_.chance(2, 3);
  while (requests_.size() < end) {
    if (workload_.features.transactions && !session_.refusal() && draws_.chance(1, 3)) {
      add_transaction_step();
    } else if (draws_.chance(1, 5)) {
      add_known(session_.draw(draws_));
      if (session_.has_ended()) return add_random_write();  // which must not be executed
    } else if (writes) {
      add_random_write();
    } else {
      add_read(draw_read(workload_, draws_));
    }
    if (draws_.chance(1, 3)) writes = !writes;
  }
}

void Pipeline::add_reads() {
  log_in();
  // The store executes 64 reads at a time.
  std::size_t count = draws_.chance(1, 128) ? draws_.between(64, 80) : draws_.between(1, 2);
  for (; count > 0; --count) add_read(draw_read(workload_, draws_));
}

void Pipeline::add_set(std::size_t bytes) {
  log_in();
  add_write({"SET", workload_.keys[0], fmt::format("s{:0{}}", ++workload_.values, bytes)});
}

void Pipeline::add_reads_of_all_keys() {
  log_in();
  CommandWords words{"MGET"};
  words.insert(words.end(), workload_.keys.begin(), workload_.keys.end());
  add_read(std::move(words));
  add_read({"DBSIZE"});
}

}  // namespace piccolo::sim
