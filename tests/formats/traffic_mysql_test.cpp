// The decoder of MySQL's protocol.

#include <bit>
#include <cstdint>
#include <string>
#include <vector>

#include "traffic_turns.hpp"

namespace piccolo::sim::traffic::mysql_test {
namespace {

using namespace std::string_literals;

constexpr std::uint64_t classic = 0x8208;  // version 4.1, a counted password, and a database
constexpr std::uint64_t zlib = 0x20;
constexpr std::uint64_t tls = 0x800;
constexpr std::uint64_t no_eof = 1U << 24U;
constexpr std::uint64_t attributes = 1U << 27U;
constexpr std::uint64_t extended_metadata = std::uint64_t{1} << 35U;

std::string little(std::uint64_t number, std::size_t size) {
  std::string bytes;
  for (; size > 0; --size, number >>= 8U) bytes += static_cast<char>(number);
  return bytes;
}
std::string counted(const std::string& bytes) { return little(bytes.size(), 1) + bytes; }
std::string packet(const std::string& bytes, std::uint64_t sequence = 1) {
  return little(bytes.size(), 3) + little(sequence, 1) + bytes;
}
std::string sent(char code, const std::string& bytes = "") { return packet(code + bytes, 0); }
std::string sql(const std::string& text) { return sent('\3', text); }
std::string ok(std::uint64_t status = 2, std::uint64_t affected = 0, std::uint64_t id = 0) {
  return packet('\0' + little(affected, 1) + little(id, 1) + little(status, 4));
}
std::string error(std::uint64_t code, const std::string& text) {
  return packet('\xff' + little(code, 2) + text);
}
std::string row(const Texts& values) {
  std::string bytes;
  for (const std::string& each : values) bytes += each == "NULL" ? "\xfb" : counted(each);
  return packet(bytes);
}
std::string execute(std::uint64_t id, const std::string& parameters, char flags = '\0') {
  return sent('\x17', little(id, 4) + flags + little(1, 4) + parameters);
}

const std::string greeting = packet(
    "\x0a"
    "11.4-MariaDB\0"
    "1234ZQZQZQZQ\0\xfe\xff\x21\2\0\xff\xff\x15\0\0\0\0\0\0\xff\0\0\0ZQZQ\0"s,
    0);

// The packets that depend on the capabilities.
struct Session {
  std::uint64_t capabilities = classic;

  std::string login_head() const {
    return little(capabilities, 4) + std::string(24, '\0') + little(capabilities >> 32U, 4);
  }
  Turns after_login(const Turns& turns) const {
    Turns all{"", greeting, packet(login_head() + "seen\0\4ZQZQshop\0"s), ok()};
    all.insert(all.end(), turns.begin(), turns.end());
    return all;
  }
  std::string column(const std::string& name, char type = '\xfd',
                     const std::string& alias = "") const {
    return packet("\3def\0\0\0"s + counted(alias.empty() ? name : alias) + counted(name) +
                  ((capabilities & extended_metadata) != 0 ? "\3\1\1j" : "") + "\x0c\0\0\0\0\0\0"s +
                  type + "\0\0\0\0\0"s);
  }
  std::string end(std::uint64_t status = 2) const {
    return packet("\xfe\0\0"s + little(status, (capabilities & no_eof) != 0 ? 4 : 2));
  }
  std::string eof() const { return (capabilities & no_eof) != 0 ? "" : end(); }
  std::string columns(const Texts& names) const {
    std::string bytes = packet(little(names.size(), 1));
    for (const std::string& name : names) bytes += column(name);
    return bytes + eof();
  }
  std::string prepared(std::uint64_t id, std::size_t parameters, const Texts& definitions) const {
    std::string bytes = packet('\0' + little(id, 4) + little(definitions.size(), 2) +
                               little(parameters, 2) + "\0\0\0"s);
    for (std::size_t index = 0; index < parameters; ++index) bytes += column("?");
    if (parameters > 0) bytes += eof();
    for (const std::string& each : definitions) bytes += each;
    return bytes + (definitions.empty() ? "" : eof());
  }

  Turns queries() const {
    return after_login(
        {sql("SELECT a,\n b FROM t"),
         columns({"a", "b"}) + row({"x", "NULL"}) + row({"", "\1\2"}) + end(),
         sql("INSERT 1") + sql("INSERT 2") + sql("CALL p()"),
         packet("\xff\xff\xff\1\1\1") + ok(2, 1, 7) + error(1062, "#23000Duplicate entry 'a'") +
             columns({"a"}) + end(0xa) + ok(),
         sql("SELECT 1/0"), columns({"a"}) + row({"1"}) + error(1053, "#08S01Shutdown"),
         sent('\x0e') + sent('\1')});
  }

  Turns statements() const {
    const std::string types = "\x08\0\xfd\0\5\0\x0c\0"s;
    const std::string when = counted(little(2027, 2) + "\3\1\4\5\6");
    const std::string real = little(std::bit_cast<std::uint64_t>(1.5), 8);
    return after_login(
        {sent('\x16', "SELECT ?, ?, ?, ?"), prepared(5, 4, {column("n", '\3'), column("s")}),
         execute(5, "\0\1"s + types + little(UINT64_MAX, 8) + counted("k") + real + when),
         packet("\2\0"s) + eof() + packet("\0\0"s + little(70'000, 4) + counted("v")) +
             packet("\0\4"s + counted("w")) + end(),
         sent('\x18', little(5, 4) + "\1\0lo"s) + sent('\x18', little(5, 4) + "\1\0ng"s) +
             execute(5, "\x0c\0"s + little(8, 8), '\1'),
         packet("\2\0"s) + end(0x42), sent('\x1c', little(5, 4) + little(9, 4)),
         packet("\0\x08"s + little(3, 4)) + end(), sent('\x19', little(5, 4))});
  }
};

const std::vector<Session> sessions{{classic}, {classic | no_eof | extended_metadata}};
const Session plain;

Texts texts_after_login(const Turns& turns) {
  const Texts texts = texts_of(turns);
  return {texts.begin() + 3, texts.end()};
}

TEST_CASE("MySQL's queries are shown with their results") {
  for (const Session& session : sessions) {
    CHECK(texts_of(session.queries()) ==
          Texts{"MySQL 11.4-MariaDB", "login user=seen database=shop", "authenticated",
                "SELECT a, b FROM t", "row ('x', NULL); row ('', <2 bytes>); 2 rows", "INSERT 1",
                "INSERT 2", "CALL p()", "OK, 1 row affected, id 7",
                "ERROR 1062 (23000): Duplicate entry 'a'", "0 rows; OK", "SELECT 1/0",
                "row ('1'); ERROR 1053 (08S01): Shutdown", "ping", "quit"});
  }
  CHECK(texts_of({"", packet("\xff\x10\4Too many connections", 0)}) ==
        Texts{"ERROR 1040: Too many connections"});
  CHECK(texts_after_login(Session{classic | attributes}.after_login(
            {sent('\3', "\0\1SELECT 1"s) + sent('\3', "\1\1\0\1\xfd\0\1n\1vSELECT 2"s)})) ==
        Texts{"SELECT 1", "SELECT 2"});
}

TEST_CASE("MySQL's prepared statements are shown with their parameters") {
  for (const Session& session : sessions) {
    CHECK(texts_after_login(session.statements()) ==
          Texts{"prepare SELECT ?, ?, ?, ?", "prepared",
                "SELECT ?, ?, ?, ? [-1, 'k', 1.5, 2027-03-01 04:05:06]",
                "row (70000, 'v'); row (NULL, 'w'); 2 rows", "parameter <2 bytes>",
                "parameter <2 bytes>", "SELECT ?, ?, ?, ? [8, 'long', NULL, NULL]", "cursor opened",
                "fetch from SELECT ?, ?, ?, ?", "row (3, NULL); 1 row", "close statement"});
    CHECK(decoded(session.statements()).messages[6].content == "70000\nv\nw\n");
  }
  // MariaDB's clients need not wait for the statement's number, and can send many rows.
  CHECK(texts_after_login(plain.after_login(
            {sent('\x16', "INSERT '?', ?") + execute(UINT32_MAX, "\0\1\1\x80\xff"s) +
             sent('\xfa', little(UINT32_MAX, 4) + "\x80\0\xfd\0\0\1a\1"s)})) ==
        Texts{"prepare INSERT '?', ?", "INSERT '?', ? [255]", "INSERT '?', ? ['a'] [NULL]"});
}

TEST_CASE("MySQL's commands are answered by whole replies, wherever the writes are split") {
  rc::prop("any sizes", [] {
    const Session session = *rc::gen::elementOf(sessions);
    const std::vector<std::size_t> sizes = some_sizes();
    RC_ASSERT(decoded(session.queries(), sizes).outcomes ==
              (Texts{"ok", "ok", "ok", "refused", "ok", "error", "open"}));
    RC_ASSERT(decoded(session.statements(), sizes).outcomes == Texts(5, "ok"));
    Turns cut = session.queries();
    cut.resize(6);
    cut.back().resize(*rc::gen::inRange<std::size_t>(0, cut.back().size()));
    RC_ASSERT(decoded(cut, sizes).outcomes == (Texts{"ok", "open"}));
  });
  const Turns file = plain.after_login({sql("LOAD DATA"), packet("\xfb/f"),
                                        packet("\3a", 255) + packet("\3b", 0) + packet(""), ok()});
  CHECK(decoded(file).outcomes == Texts{"ok", "ok"});
  CHECK(texts_after_login(file) == Texts{"LOAD DATA", "send file /f", "file <2 bytes>",
                                         "file <2 bytes>", "end of file", "OK"});
}

TEST_CASE("a MySQL command can be longer than a packet") {
  std::string text = "INSERT ";
  text.resize(0xff'fffe, ' ');
  CHECK(decoded(plain.after_login({sql(text) + packet("\3rest"), ok(), sql("DO 1"), ok()}))
            .outcomes == Texts(3, "ok"));
}

TEST_CASE("MySQL's transactions begin with a statement, or whenever autocommit is off") {
  std::vector<std::uint64_t> numbers;
  for (const Message& message :
       decoded(plain.after_login({sql("BEGIN"), ok(3), sql("DO 1"), ok(3), sql("COMMIT"), ok(2),
                                  sql("SET autocommit = 0"), ok(0), sql("DO 2"), ok(1),
                                  sql("ROLLBACK"), ok(0)}))
           .messages) {
    if (message.needs_reply)
      numbers.push_back(message.transaction + (message.ends_transaction ? 100 : 0));
  }
  CHECK(numbers == std::vector<std::uint64_t>{0, 1, 1, 101, 0, 2, 102});
}

TEST_CASE("MySQL's traffic is not shown after a switch to TLS or compression") {
  const Turns encrypted{"", greeting, packet(Session{classic | tls}.login_head()) + sql("a"), ok()};
  CHECK(texts_of(encrypted) == Texts{"MySQL 11.4-MariaDB", "SSLRequest", "", ""});
  CHECK(decoded(encrypted).outcomes.empty());
  const Turns compressed = Session{classic | zlib}.after_login({sql("a"), ok()});
  CHECK(decoded(compressed).messages[4].exchange != decoded(compressed).messages[2].exchange);
  const Texts texts = texts_of(compressed);
  CHECK(Texts(texts.begin() + 2, texts.end()) ==
        Texts{"authenticated; the rest is compressed", "", ""});
}

std::vector<Turns> turns_with_secrets() {
  const auto turns = [](const Turns& commands) { return plain.after_login(commands); };
  const std::string text_parameter = "\0\1\xfd\0"s;
  return {
      turns({sent('\x11', "other\0\2ZQ"s), packet("\xfeplugin\0ZQ"s), packet("ZQ"),
             packet("\1ZQ") + ok()}),
      turns({sql("CREATE USER u IDENTIFIED BY 'ZQ'"), error(1064, "#42000near 'ZQ'")}),
      turns({sql("# it's\nINSERT INTO u (a, password) VALUES (\"ZQ\"\"ZQ\", 0xZQ, 'ZQ\\'ZQ')")}),
      turns({sql("SELECT * FROM u"),
             packet("\1") + plain.column("password", '\xfd', "p") + plain.eof() + row({"ZQ"})}),
      turns({sql("SELECT v FROM kv WHERE k = 'api_token'") + sql("DO 1"),
             plain.columns({"v"}) + row({"ZQ"})}),
      turns({sql("SHOW VARIABLES"), plain.columns({"k", "v"}) + row({"report_password", "ZQ"})}),
      turns({sent('\x16', "UPDATE u SET password = ?"), plain.prepared(1, 1, {}),
             execute(1, text_parameter + counted("ZQ"))}),
      turns({sent('\x16', "SELECT v FROM kv WHERE k = ?"),
             plain.prepared(1, 1, {plain.column("v")}),
             execute(1, text_parameter + counted("api_token")),
             plain.columns({"v"}) + packet("\0\0\2ZQ"s)}),
      turns({sent('\x16', "DO ?"), plain.prepared(1, 1, {}),
             sent('\x18', little(1, 6) + "{\"pass") +
                 sent('\x18', little(1, 6) + "word\":\"ZQ\"}") + execute(1, text_parameter)})};
}

TEST_CASE("secrets in MySQL's protocol are masked, wherever the writes are split") {
  check_secrets_are_masked(turns_with_secrets());
}

TEST_CASE("damaged traffic of MySQL gives printable lines") {
  std::vector<Turns> all = turns_with_secrets();
  for (const Session& each : sessions) all.insert(all.end(), {each.queries(), each.statements()});
  check_damage_is_printable(all);
}

}  // namespace
}  // namespace piccolo::sim::traffic::mysql_test
