// How a connection divides what a client has sent into runs for the database.

#include "clients/connection.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "bare_database.hpp"
#include "catch.hpp"

using namespace piccolo;
using namespace piccolo::store;

namespace {

using Lines = std::vector<std::string>;

void receive(ClientConnection& connection, std::string_view bytes) {
  const std::span<std::byte> space = connection.space();
  REQUIRE(bytes.size() <= space.size());
  std::ranges::copy(std::as_bytes(std::span(bytes)), space.begin());
  connection.received(bytes.size());
}

std::string text_of(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

// "write SET GET: +OK" for each run and the replies before it. The last one is empty.
Lines runs_of(std::string_view bytes, const ClientOptions& options = {}) {
  test::BareDatabase database;
  ClientConnection connection(options, database, 1);
  receive(connection, bytes);
  Lines lines;
  for (bool more = true; more;) {
    const Run run = connection.next_run();
    more = run.count > 0;
    std::string line = text_of(connection.replies());
    connection.sent();
    if (more) line += run.access == Access::read ? "read" : "write";
    std::size_t count = 0;
    RequestParser request;
    for (std::string_view rest = run.requests; !rest.empty();
         rest.remove_prefix(request.length())) {
      REQUIRE(request.parse(rest, {}) == RequestParser::Status::complete);
      line += " " + std::string(request[0]);
      ++count;
    }
    CHECK(count == run.count);
    lines.push_back(line);
  }
  return lines;
}

std::string requests(std::initializer_list<std::initializer_list<std::string_view>> all) {
  std::string bytes;
  for (const auto& words : all) append_request(bytes, words);
  return bytes;
}

// The first word of each reply, and "run" for each command that reaches the database.
std::string answers_in_pieces(std::string_view bytes, std::size_t piece,
                              const std::string& password) {
  test::BareDatabase database;
  ClientOptions options;
  options.password = password;
  ClientConnection connection(options, database, 1);
  for (; !bytes.empty(); bytes.remove_prefix(std::min(piece, bytes.size()))) {
    receive(connection, bytes.substr(0, piece));
    for (Run run = connection.next_run(); run.count > 0; run = connection.next_run()) {
      for (; run.count > 0; --run.count) connection.reply().simple("run");
    }
  }
  const std::string replies = text_of(connection.replies());
  std::string words;
  for (std::string_view rest = replies; !rest.empty();) {
    ReplyValue reply;
    const std::size_t length = parse_reply(rest, reply).value();
    REQUIRE(length > 0);
    words += (words.empty() ? "" : " ") + reply.text.substr(0, reply.text.find(' '));
    rest.remove_prefix(length);
  }
  return words;
}

// Checks that the answers do not depend on the form of the commands, or on how they arrive.
std::string answers_to(const Lines& commands, const std::string& password = "") {
  std::string inline_form;
  std::string array_form;
  for (const std::string& command : commands) {
    const std::string line = command + "\r\n";
    RequestParser request;
    REQUIRE(request.parse(line, {}) == RequestParser::Status::complete);
    inline_form += line;
    array_form += request.encoded();
  }
  std::string whole = answers_in_pieces(array_form, array_form.size(), password);
  for (const std::size_t piece : {1U, 7U, 30U, 1000U}) {
    CHECK(answers_in_pieces(array_form, piece, password) == whole);
    CHECK(answers_in_pieces(inline_form, piece, password) == whole);
  }
  return whole;
}

}  // namespace

TEST_CASE("connection: nothing is executed between MULTI and its end") {
  CHECK(answers_to({"SET a 1", "MULTI", "SET a 2", "GET a", "EXEC", "GET a"}) ==
        "run ERR ERR ERR EXECABORT run");
  CHECK(answers_to({"multi", "del a", "discard", "del a"}) == "ERR ERR OK run");
  CHECK(answers_to({"WATCH a", "GET a", "MULTI", "INCR a", "Exec"}) == "ERR run ERR ERR EXECABORT");
  CHECK(answers_to({"MULTI now", "DEL a", "EXEC"}) == "ERR ERR EXECABORT");
  CHECK(answers_to({"MULTI", "MULTI", "DEL a", "EXEC", "DEL a"}) == "ERR ERR ERR EXECABORT run");
  CHECK(answers_to({"MULTI", "DISCARD it", "DEL a", "EXEC it", "DEL a"}) ==
        "ERR ERR ERR EXECABORT run");
  CHECK(answers_to({"MULTI", "PING", "INFO", "BACKUP", "HELLO 3", "SELECT 0", "NOSUCH", "DEL a"}) ==
        "ERR ERR ERR ERR ERR ERR ERR ERR");
  CHECK(answers_to({"EXEC", "DISCARD", "DEL a"}) == "ERR ERR run");
}

TEST_CASE("connection: RESET and QUIT end a refused transaction") {
  CHECK(answers_to({"MULTI", "DEL a", "RESET", "DEL a"}) == "ERR ERR RESET run");
  CHECK(answers_to({"MULTI", "RESET it", "DEL a"}) == "ERR ERR ERR");
  CHECK(answers_to({"MULTI", "QUIT", "EXEC", "DEL a"}) == "ERR OK");
}

TEST_CASE("connection: a login does not revive a refused transaction") {
  CHECK(answers_to({"MULTI", "AUTH secret", "DEL a", "EXEC", "DEL a", "AUTH secret", "DEL a"},
                   "secret") == "NOAUTH ERR ERR EXECABORT NOAUTH OK run");
  CHECK(answers_to({"MULTI", "HELLO 2 AUTH default secret", "DEL a", "DISCARD"}, "secret") ==
        "NOAUTH ERR ERR OK");
}

TEST_CASE("connection: requests with the same access are one run") {
  CHECK(runs_of(requests(
            {{"SET", "a", "1"}, {"DEL", "a"}, {"GET", "a"}, {"EXISTS", "a"}, {"INCR", "a"}})) ==
        Lines{"write SET DEL", "read GET EXISTS", "write INCR", ""});
}

TEST_CASE("connection: its own replies keep their places") {
  CHECK(runs_of(requests({{"PING"}, {"GET", "a"}, {"PING"}, {"FOO"}, {"GET", "b"}, {"GET"}})) ==
        Lines{"+PONG\r\nread GET",
              "+PONG\r\n-ERR unknown command 'FOO', with args beginning with: \r\nread GET",
              "-ERR wrong number of arguments for 'get' command\r\n"});
}

TEST_CASE("connection: lines of words and empty requests end a run") {
  const std::string get = requests({{"GET", "a"}});
  CHECK(runs_of(get + "GET b\r\nget c\r\n" + get + "*0\r\n" + get + "\r\n") ==
        Lines{"read GET", "read GET", "read get", "read GET", "read GET", ""});
}

TEST_CASE("connection: a mistake is reported after the replies before it") {
  CHECK(runs_of(requests({{"GET", "a"}}) + "*x\r\n" + requests({{"GET", "b"}})) ==
        Lines{"read GET", "-ERR Protocol error: invalid multibulk length\r\n"});
}

TEST_CASE("connection: many reads are several runs") {
  std::string bytes;
  for (int count = 0; count < 100; ++count) bytes += requests({{"GET", "a"}});
  const Lines lines = runs_of(bytes);
  REQUIRE(lines.size() == 3);
  CHECK(lines[0].size() == 4 + 64 * 4);
  CHECK(lines[1].size() == 4 + 36 * 4);
}

TEST_CASE("connection: the buffer grows for a large request and shrinks after it") {
  test::BareDatabase database;
  const ClientOptions options;
  ClientConnection connection(options, database, 1);
  const std::size_t usual = connection.space().size();
  const std::string bytes = requests({{"SET", "a", std::string(200'000, 'v')}});
  for (std::string_view rest = bytes; !rest.empty();) {
    CHECK(connection.next_run().count == 0);
    const std::size_t size = std::min(rest.size(), connection.space().size());
    receive(connection, rest.substr(0, size));
    rest.remove_prefix(size);
  }
  CHECK(connection.next_run().requests == bytes);
  CHECK(connection.space().size() == usual);
}
