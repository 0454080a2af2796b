#include "store/workload/session_model.hpp"

#include <fmt/format.h>

#include <array>

#include "store/reference/expected_reply.hpp"

namespace piccolo::sim {
namespace {

struct Example {
  std::string_view line;
  std::string_view reply;
  std::string_view reply_in_resp3 = {};  // if it differs
};

constexpr std::string_view wrong_count = "-ERR wrong number of arguments for '";
constexpr std::string_view bad_syntax = "-ERR syntax error\r\n";
constexpr std::string_view bad_number = "-ERR value is not an integer or out of range\r\n";
constexpr std::string_view bad_command = "-ERR unknown command '";
constexpr std::string_view bad_subcommand = "-ERR unknown subcommand '";
constexpr std::string_view no_login = "-NOAUTH ";
constexpr std::string_view bad_password = "-WRONGPASS ";

constexpr auto stateless_examples = std::to_array<Example>({
    {"PING", "+PONG\r\n"},
    {"PING hi", "$2\r\nhi\r\n"},
    {"PING a b", wrong_count},
    {"ECHO a\r\nb", "$4\r\na\r\nb\r\n"},
    {"ECHO", wrong_count},
    {"SELECT 0", resp_okay},
    {"CLIENT id", ":"},
    {"CLIENT ID x", wrong_count},
    {"CLIENT GETNAME x", wrong_count},
    {"CLIENT SETNAME", wrong_count},
    {"CLIENT SETNAME a\nb", "-ERR Client names cannot contain "},
    {"CLIENT SETINFO lib-name x", resp_okay},
    {"CLIENT SETINFO x", wrong_count},
    {"CLIENT FLY", bad_subcommand},
    {"COMMAND", "*"},
    {"COMMAND COUNT", ":"},
    {"COMMAND COUNT x", wrong_count},
    {"COMMAND FLY", bad_subcommand},
    {"CONFIG GET save x", "*2\r\n$4\r\nsave\r\n$0\r\n\r\n", "%1\r\n$4\r\nsave\r\n$0\r\n\r\n"},
    {"CONFIG GET x", "*0\r\n", "%0\r\n"},
    {"CONFIG GET", wrong_count},
    {"CONFIG FLY a b", bad_subcommand},
    {"INFO", "$", "="},
    {"MEMBER ADD nowhere", "-ERR the address must be "},
    {"MEMBER REMOVE 10.9.9.9:1", "-"},
    {"MEMBER LEAD 10.9.9.9:1", "-"},
    {"MEMBER JOIN 10.9.9.9:1", "-"},
    {"BACKUP now", wrong_count},
    {"AUTH a b c", bad_syntax},
    {"HELLO 4", "-NOPROTO "},
    {"HELLO x", "-ERR Protocol version is not an integer "},
    {"HELLO 3 AUTH default", "-ERR Syntax error in HELLO option 'AUTH'\r\n"},
    {"HELLO 3 SETNAME a\nb", "-ERR Client names cannot contain "},
    {"GET", wrong_count},
    {"GET a b", wrong_count},
    {"MGET", wrong_count},
    {"DEL", wrong_count},
    {"DBSIZE a", wrong_count},
    {"SET a", wrong_count},
    {"SET a 1 NX XX", bad_syntax},
    {"SET a 1 SOON", bad_syntax},
    {"MSET a", wrong_count},
    {"MSET a 1 b", wrong_count},
    {"INCR a 1", wrong_count},
    {"INCRBY count 1x", bad_number},
    {"INCRBY count 01", bad_number},
    {"DECRBY count 9223372036854775808", bad_number},
    {"DECRBY count -9223372036854775808", "-ERR decrement would overflow\r\n"},
    {"FLUSHALL LATER", bad_syntax},
    {"FLUSHDB SYNC SYNC", bad_syntax},
    {"SET a 1 EX 10 KEEPTTL", bad_syntax},
    {"SET a 1 NX IFEQ 1", bad_syntax},
    {"MSETNX a 1 b", wrong_count},
    {"EVAL x 2 a", "-ERR Number of keys can't be greater "},
    {"EXEC", "-ERR EXEC without MULTI\r\n"},
    {"DISCARD", "-ERR DISCARD without MULTI\r\n"},
    {"PUBSUB NUMPAT", ":"},
    {"FUNCTION", wrong_count},
    {"ROLE", "*"},
    {"SENTINEL MASTERS", "*1\r\n"},
    {"SENTINEL REPLICAS mymaster", "*0\r\n"},
    {"SENTINEL MASTER other", "-ERR No such master "},
    {"CLUSTER KEYSLOT {user}1", ":5474\r\n"},
    {"CLUSTER INFO", "$", "="},
    {"READONLY", resp_okay},
    {"READWRITE", resp_okay},
    {"WAIT 0 0", ":"},
    {"WAITAOF 1 9 0", "-ERR this would wait forever"},
    {"_ENTRY 2 9000 0 0", bad_command},
    {"_EXEC 0 x", bad_command},
    {"LPUSH a 1", "-ERR unknown command 'LPUSH', with args beginning with: 'a' '1' \r\n"},
    {"GE a", bad_command},
    {"FLUSHALLS", bad_command},
    {"NO\r\n+OK", "-ERR unknown command 'NO  +OK'"},
});

constexpr auto malformed_requests = std::to_array<std::string_view>({
    "*x\r\n",
    "*1\r\r",
    "*70000\r\n",
    "*1111111111111111111111\r\n",
    "*1\r\n:1\r\n",
    "*1\r\n$-1\r\n",
    "*1\r\n$17000000\r\n",
    "*1\r\n$3\r\nPING\r\n",
    "SET a \"b\r\n",
    "SET a 'b'c\r\n",
});

CommandWords words_of_line(std::string_view line) {
  CommandWords words;
  for (std::size_t begin = 0; begin <= line.size(); begin += words.back().size() + 1) {
    words.emplace_back(line.substr(begin, line.find(' ', begin) - begin));
  }
  return words;
}

KnownRequest known_line(std::string_view line, std::string_view reply) {
  return {words_of_line(line), std::string(reply)};
}

}  // namespace

std::optional<std::string> SessionModel::refusal() const {
  if (!is_authenticated_) return std::string(no_login);
  return std::nullopt;
}

KnownRequest SessionModel::draw(Draws& draws) {
  switch (draws.below(24)) {
    case 0:
      return draw_end(draws);
    case 1:
      *this = SessionModel(password_);
      return known_line("RESET", "+RESET\r\n");
    case 3:
    case 4:
    case 5:
    case 6:
      return draw_login(draws);
    case 7:
    case 8:
      return refusal() ? draw_stateless(draws) : draw_naming(draws);
    default:
      return draw_stateless(draws);
  }
}

KnownRequest SessionModel::draw_recovery(Draws& draws) {
  if (draws.chance(1, 3)) return hello(3, &password_);
  is_authenticated_ = true;
  CommandWords words{"AUTH", password_};
  if (draws.chance(1, 2)) words.insert(words.begin() + 1, "default");
  return {words, resp_okay};
}

KnownRequest SessionModel::draw_stateless(Draws& draws) const {
  const Example& example = stateless_examples[draws.below(stateless_examples.size())];
  const bool is_resp3 = protocol_ == 3 && !example.reply_in_resp3.empty();
  KnownRequest request =
      known_line(example.line, is_resp3 ? example.reply_in_resp3 : example.reply);
  const std::string& name = request.words[0];
  const bool is_for_login = name == "AUTH" || name == "HELLO";
  if (!is_for_login) request.reply = refusal().value_or(request.reply);
  return request;
}

KnownRequest SessionModel::hello(int protocol, const std::string* password) {
  CommandWords words{"HELLO", std::to_string(protocol)};
  if (password != nullptr) {
    words.insert(words.end(), {"AUTH", "default", *password});
    if (!password_.empty() && *password != password_) return {words, std::string(bad_password)};
    is_authenticated_ = true;
  }
  if (!is_authenticated_) return {words, std::string(no_login)};
  protocol_ = protocol;
  return {words, fmt::format("{}\r\n$6\r\nserver\r\n$5\r\nredis\r\n$7\r\nversion\r\n",
                             protocol == 2 ? "*14" : "%7")};
}

KnownRequest SessionModel::draw_login(Draws& draws) {
  const std::array wrong{std::string(), password_ + "x", password_ + password_,
                         password_.substr(0, password_.size() / 2),
                         std::string(password_.size(), 'x')};
  const std::string& guess = wrong[draws.below(wrong.size())];
  const int protocol = draws.chance(1, 2) ? 2 : 3;
  switch (draws.below(6)) {
    case 0:
      return {
          {"AUTH", guess},
          std::string(password_.empty() ? "-ERR AUTH <password> called without" : bad_password)};
    case 1:
      is_authenticated_ = true;
      return {{"AUTH", "root", password_}, resp_okay};
    case 2:
      return hello(protocol, &guess);
    case 3: {
      KnownRequest request = hello(protocol_, nullptr);
      request.words.pop_back();  // without a version, it stays
      return request;
    }
    default:
      return hello(protocol, nullptr);
  }
}

KnownRequest SessionModel::draw_naming(Draws& draws) {
  if (draws.chance(1, 2))
    return known_line("CLIENT GETNAME", resp_value(name_.empty() ? nullptr : &name_, protocol_));
  name_ = fmt::format("name{}", draws.below(100));
  if (draws.chance(1, 2)) return {{"CLIENT", "SETNAME", name_}, resp_okay};
  KnownRequest request = hello(protocol_, nullptr);
  request.words.insert(request.words.end(), {"SETNAME", name_});
  return request;
}

KnownRequest SessionModel::draw_end(Draws& draws) {
  has_ended_ = true;
  const auto raw = [](std::string_view bytes, std::string_view reply) {
    return KnownRequest{{std::string(bytes)}, std::string(reply), std::string(bytes)};
  };
  constexpr std::string_view protocol_error = "-ERR Protocol error: ";
  if (draws.chance(1, 3)) return known_line("QUIT", resp_okay);
  if (draws.chance(1, 4))
    return raw(draws.chance(1, 2) ? "POST / HTTP/1.1\r\n" : "Host: x\r\n", "-");
  if (!is_authenticated_)
    return raw(draws.chance(1, 2) ? "*11\r\n" : "*1\r\n$20000\r\n", protocol_error);
  return raw(malformed_requests[draws.below(malformed_requests.size())], protocol_error);
}

}  // namespace piccolo::sim
