// The decoders of HTTP, RESP, PostgreSQL's protocol and plain text.

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "trace/follow/occurrences.hpp"
#include "traffic_turns.hpp"

namespace piccolo::sim::traffic {
namespace {

using namespace std::string_literals;

std::string command(std::initializer_list<std::string_view> words) {
  std::string bytes = "*" + std::to_string(words.size()) + "\r\n";
  for (const std::string_view word : words)
    bytes.append("$" + std::to_string(word.size()) + "\r\n").append(word).append("\r\n");
  return bytes;
}

std::string sized(const std::string& bytes, std::size_t more = 0) {
  return big_endian(bytes.size() + more) + bytes;
}
std::string frame(char type, const std::string& body = "") { return type + sized(body, 4); }
std::string query(const std::string& sql) { return frame('Q', sql + '\0'); }
std::string values(const Texts& all) {
  std::string bytes = big_endian(all.size(), 2);
  for (const std::string& each : all) bytes += sized(each);
  return bytes;
}
std::string bound(const std::string& name, const Texts& parameters) {
  return frame('B', '\0' + name + "\0\0\0"s + values(parameters) + "\0\0"s) +
         frame('E', "\0\0\0\0\0"s) + frame('S');
}
std::string prepared(const std::string& name, const std::string& sql) {
  return frame('P', name + '\0' + sql + "\0\0\0"s);
}
std::string columns(const Texts& names) {
  std::string bytes = big_endian(names.size(), 2);
  for (const std::string& each : names) bytes += each + std::string(19, '\0');
  return frame('T', bytes);
}
const std::string ssl_request = sized(big_endian(80'877'103), 4);
const std::string startup = sized("\0\3\0\0user\0shop\0\0"s, 4);
const std::string ready = frame('Z', "I");

const Turns http_turns{
    "POST /pay?x=1 HTTP/1.1\r\nHost: a\r\nIdempotency-Key: k7\r\nContent-Length: "
    "9\r\n\r\n{\"n\":\n 3}"
    "HEAD /a HTTP/1.1\r\n\r\nPUT /b HTTP/1.1\r\nTransfer-Encoding: "
    "chunked\r\n\r\n3\r\nhel\r\n2;x=y\r\nlo\r\n0\r\n\r\n",
    "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nContent-Length: 2\r\n\r\nok"
    "HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\nHTTP/1.0 500 Oops\r\n\r\nuntil the end"};
const Turns resp_turns{command({"SET", "a b", ""}) + command({"HGETALL", "h"}) +
                           command({"SET", "k", "\x01\xff"}) + command({"INCR", "n"}),
                       "+OK\r\n>2\r\n+invalidate\r\n*0\r\n%2\r\n$1\r\nf\r\n*2\r\n:1\r\n_\r\n+g\r\n#"
                       "t\r\n-ERR no\r\n:5\r\n"};

TEST_CASE("HTTP is shown as requests and replies") {
  CHECK(texts_of(http_turns) == Texts{"POST /pay?x=1 [Idempotency-Key: k7] {\"n\": 3}", "HEAD /a",
                                      "PUT /b hello", "100 Continue", "201 Created ok", "200 OK",
                                      "500 Oops until the end"});
  std::vector<std::uint64_t> exchanges;
  for (const Message& each : decoded(http_turns).messages) exchanges.push_back(each.exchange);
  CHECK(exchanges == std::vector<std::uint64_t>{1, 2, 3, 0, 1, 2, 3});
}

TEST_CASE("each event of a long HTTP reply is shown") {
  Turns turns{"GET /events HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\n\r\n" + std::string(1000, 'x'),
              "", "data: 2\n"};
  CHECK(texts_of(turns).back() == "200 OK ... data: 2");
}

TEST_CASE("RESP tells the errors of a command from those of the server") {
  const auto is_of_client = [](const std::string& reply) {
    return decoded({command({"GET", "k"}), reply}).messages.back().is_client_error;
  };
  CHECK(is_of_client("-ERR unknown subcommand 'SETINFO'\r\n"));
  CHECK_FALSE(is_of_client("-LOADING the dataset\r\n"));
  CHECK_FALSE(is_of_client("*2\r\n-OOM no memory\r\n-WRONGTYPE a list\r\n"));
}

TEST_CASE("RESP is shown as commands and replies") {
  CHECK(texts_of(resp_turns) == Texts{"SET \"a b\" \"\"", "HGETALL h", "SET k <2 bytes>", "INCR n",
                                      "OK", "[invalidate, []]", "{f: [1, (nil)], g: (true)}",
                                      "(error) ERR no", "(integer) 5"});
  CHECK(decoded(resp_turns).messages.back().exchange == 4);
}

TEST_CASE("the commands for a replica are shown again after its snapshot") {
  CHECK(texts_of({command({"PSYNC", "?", "-1"}), "$EOF:1\r\nREDIS\xfa", "", "\xff", "",
                  command({"DEL", "k"})})
            .back() == "[DEL, k]");
}

TEST_CASE("PostgreSQL's protocol is shown as statements and results") {
  const std::string uuid = "\x12\x34\x56\x78\x9a\xbc\xde\xf0\x01\x02\x03\x04\x05\x06\x07\x08";
  const Turns turns{ssl_request,
                    "N",
                    startup,
                    frame('R', big_endian(0)) + frame('K', "12345678") + ready,
                    query("BEGIN;\n  SELECT 1"),
                    columns({"a", "b"}) +
                        frame('D', big_endian(2, 2) + sized("x") + big_endian(UINT32_MAX)) +
                        frame('C', "SELECT 1\0"s) + ready,
                    prepared("s", "INSERT $1 $2") + bound("s", {"k", big_endian(70'000)}) +
                        bound("s", {uuid, ""}),
                    frame('1') + frame('2') +
                        frame('E', "SERROR\0C23505\0Mduplicate key\0DKey (k)\0\0"s) + ready + ready,
                    query("COMMIT") + frame('X')};
  CHECK(texts_of(turns) ==
        Texts{"SSLRequest", "encryption refused", "startup user=shop", "authenticated",
              "BEGIN; SELECT 1", "row ('x', NULL); SELECT 1", "INSERT $1 $2 [$1 = 'k', $2 = 70000]",
              "INSERT $1 $2 [$1 = 12345678-9abc-def0-0102-030405060708, $2 = '']",
              "ERROR 23505: duplicate key (Key (k))", "ReadyForQuery", "COMMIT", "Terminate"});
  const std::vector<Message> messages = decoded(turns).messages;
  CHECK(messages[6].exchange == messages[8].exchange);
  CHECK(messages[10].ends_transaction);
}

TEST_CASE("other text is shown, and other bytes are not") {
  CHECK(texts_of({"PING\r\n", "+PONG\r\n", "\x16\x03", "", "text again"}) ==
        Texts{"PING", "+PONG", "", ""});
  CHECK(texts_of({"", "220 ready\r\n", "GET / HTTP/1.1\r\n"}) ==
        Texts{"220 ready", "GET / HTTP/1.1"});
  CHECK(texts_of({ssl_request, "S", query("SELECT 1"), ready}) ==
        Texts{"SSLRequest", "encryption accepted", "", ""});
  CHECK(texts_of(
            {"GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n\x1f\x8b\x08"})
            .back() == "200 OK <3 bytes>");
  CHECK(decoded({"gr\xc3\xbc\xc3\x9f"}, {1}).shown == "gr\xc3\xbc\xc3\x9f");
}

TEST_CASE("the messages of HTTP and RESP do not depend on the writes") {
  rc::prop("any sizes", [] {
    const std::vector<std::size_t> sizes = some_sizes();
    RC_ASSERT(texts_of(http_turns, sizes) == texts_of(http_turns));
    RC_ASSERT(texts_of(resp_turns, sizes) == texts_of(resp_turns));
  });
}

// Each has a secret that consists of `ZQ` and blanks, and the word `seen`.
std::vector<Turns> turns_with_secrets() {
  const auto post = [](const std::string& body) {
    return Turns{"POST /seen HTTP/1.1\r\nContent-Length: " + std::to_string(body.size()) +
                 "\r\n\r\n" + body};
  };
  const auto sql = [](const std::string& request, const std::string& reply = "") {
    return Turns{startup, ready, query("seen") + request, reply};
  };
  std::string long_secret;
  while (long_secret.size() < 600) long_secret += "ZQ";
  return {
      {"GET /seen?password=ZQ&api_key=ZQ HTTP/1.1\r\nAuthorization: Bearer ZQ\r\ncookie: a=ZQ; "
       "b=ZQ\r\nX-Api-Key: ZQ\r\n"
       "Proxy-Authorization: Basic ZQ\r\nReferer: http://u:ZQ@h/\r\n\r\n",
       "HTTP/1.1 200 OK\r\nSet-Cookie: s=ZQ\r\nTransfer-Encoding: "
       "chunked\r\n\r\n6\r\n{\"pass\r\n9\r\nword\":\"ZQ\r\n0\r\n\r\n"},
      {"GET /seen HTTP/1.1\r\nnot a header\r\nAuthorization: Basic ZQ\r\n\r\n"},
      post("{\"newPassword\" :\n \"ZQ \\\" ZQ\", \"inner\": \"{\\\"secret\\\":\\\"ZQ\\\"}\"}"),
      post("{\"access_token\":\"" + long_secret + "\"}"),
      post("user=a&user[password]=ZQ&pwd=ZQ"),
      post("user%5Bpassword%5D=ZQ"),
      post("Content-Disposition: form-data; name=\"password\"\r\n\r\nZQ "
           "ZQ\r\n<password>ZQ</password>"),
      {command({"auth", "ZQ"}) + command({"AUTH", "user", "ZQ"}) +
           command({"HELLO", "3", "AUTH", "u", "ZQ"}) +
           command({"CONFIG", "SET", "requirepass", "ZQ"}) +
           command({"ACL", "SETUSER", "seen", ">ZQ"}) + command({"HSET", "u", "password", "ZQ"}) +
           command({"MIGRATE", "h", "1", "AUTH2", "u", "ZQ"}) +
           command({"SET", "k", "{\"password\":\"ZQ\"}"}) + command({"SET", "k", "redis://:ZQ@h"}),
       "*2\r\n$11\r\nrequirepass\r\n$2\r\nZQ\r\n-ERR unknown command 'HELLO', with args: '3' "
       "'AUTH' 'u' 'ZQ'\r\n"},
      {"seen\r\nAUTH ZQ\r\nauth u ZQ\r\nhello 3 auth u ZQ\r\nPASS ZQ\r\npostgres://u:ZQ/ZQ@db/x "
       "password='ZQ ZQ'\n"},
      sql(frame('p', "ZQ\0"s), frame('R', big_endian(11) + "r=ZQ")),
      sql(query("ALTER ROLE a PASSWORD 'ZQ''ZQ'") + query("create user b password\nE'ZQ\\'ZQ'") +
              query("ALTER ROLE c PASSWORD $x$ZQ$x$") +
              query("INSERT INTO u (name, password) VALUES ('a', 'ZQ')"),
          frame('E', "SERROR\0Mat or near \"'ZQ'\"\0DFailing row contains (ZQ)\0\0"s)),
      sql(prepared("", "UPDATE u SET password_hash = $1") + bound("", {"ZQ"})),
      sql(query("SELECT * FROM u"),
          columns({"name", "password"}) + frame('D', values({"a", "ZQ"})))};
}

TEST_CASE("secrets are masked, wherever the writes are split") {
  check_secrets_are_masked(turns_with_secrets());
}

TEST_CASE("a reply is masked if its request names a secret") {
  const std::string bulk = "$2\r\nZQ\r\n";
  const std::string ok = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n";
  const std::string row = frame('D', values({"ZQ"}));
  const auto sql = [](const std::string& request, const std::string& reply) {
    return Turns{startup, ready, query("seen"), ready, request, reply + ready};
  };
  check_secrets_are_masked(
      {{command({"GET", "api_token"}) + command({"GET", "k"}), bulk + "$4\r\nseen\r\n"},
       {command({"HMGET", "seen", "a", "password"}), "*2\r\n_\r\n" + bulk},
       {command({"MULTI"}) + command({"GET", "secret"}) + command({"GET", "seen"}) +
            command({"EXEC"}),
        "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n" + bulk + "_\r\n"},
       {command({"EVAL", "return redis.call('GET', 'api_token') -- seen", "0"}), bulk},
       {command({"SUBSCRIBE", "seen"}) + command({"GET", "api_token"}), bulk},
       {"GET /kv/api_token HTTP/1.1\r\n\r\nGET /a HTTP/1.1\r\n\r\n", ok + "ZQZQ" + ok + "seen"},
       {"PUT /seen/secret HTTP/1.1\r\nContent-Length: 2\r\n\r\nZQ"},
       {"POST /seen HTTP/1.1\r\nContent-Length: 19\r\n\r\n{\"key\":\"api_token\"}", ok + "ZQZQ"},
       {"get api_token\r\n", "VALUE x 0 2\r\nZQ\r\n", "get a\r\n", "seen\r\n"},
       sql(query("SELECT v FROM kv WHERE k = 'api_token'"), columns({"v"}) + row),
       sql(query("SELECT password AS p FROM u") + query("SELECT 1"), columns({"p"}) + row),
       sql(prepared("", "SELECT v FROM kv WHERE k = $1") + bound("", {"api_token"}),
           columns({"v"}) + row),
       sql(query("TABLE kv"), columns({"k", "v"}) + frame('D', values({"api_token", "ZQ"}))),
       sql(query("/* it's */ INSERT INTO u (password) VALUES ('ZQ')"), ""),
       {startup, ready, prepared("s", "TABLE seen") + frame('S'), columns({"password"}) + ready,
        bound("s", {}), row}});
}

TEST_CASE("a request that only carries a secret has its reply shown") {
  CHECK(texts_of({"GET /a?api_key=k HTTP/1.1\r\nCookie: c\r\nVary: Cookie\r\n\r\n",
                  "HTTP/1.1 200 OK\r\n\r\nseen"})
            .back() == "200 OK seen");
  CHECK(texts_of({command({"SET", "api_token", "x"}), "+OK\r\n"}).back() == "OK");
  CHECK(texts_of({"write token 5\n", "stale\n"}).back() == "stale");
  CHECK(texts_of({startup, ready, query("SELECT name, password FROM u"),
                  columns({"name", "password"}) + frame('D', values({"a", "b"}))})
            .back() == "row ('a', ***)");
}

TEST_CASE("a request is answered when its reply is whole") {
  const std::string row = frame('D', values({"a"}));
  CHECK(decoded({startup, ready, query("SELECT 1"), columns({"a"}) + row}).outcomes ==
        Texts{"open"});
  CHECK(decoded({startup, ready, query("INSERT"), frame('E', "C23505\0\0"s) + ready,
                 query("INSERT"), frame('E', "C57P01\0\0"s)})
            .outcomes == Texts{"refused", "error"});
  CHECK(decoded({startup, ready, prepared("", "COPY t FROM STDIN") + bound("", {}), frame('G'),
                 frame('c') + frame('S'), ready, query("SELECT 1"), row + ready})
            .outcomes == Texts{"ok", "ok"});
  CHECK(decoded({command({"PING"}) + command({"SUBSCRIBE", "c"}), "+PONG\r\n"}).outcomes ==
        Texts{"ok"});
}

TEST_CASE("one byte from a server is shown at once") { CHECK(texts_of({"", "x"}) == Texts{"x"}); }

TEST_CASE("text that only mentions a secret stays") {
  for (const std::string text :
       {"FATAL: password authentication failed for user \"a\"", "http://api:8000/users/a@b.c",
        "Idempotency-Key: 7", "passed=3 author=me", "postgresql://postgres@db/shop"})
    CHECK(masked(text) == text);
}

TEST_CASE("damaged traffic gives printable lines") {
  std::vector<Turns> all = turns_with_secrets();
  all.insert(all.end(), {http_turns, resp_turns});
  check_damage_is_printable(all);
}

TEST_CASE("a value is not found inside a longer word or number") {
  const auto has = [](std::string_view data, std::string_view value, bool is_binary = false) {
    return find_value(data, value, is_binary) != std::string_view::npos;
  };
  CHECK(has("order:7.", "7"));
  CHECK(has("17 7", "7"));
  CHECK_FALSE(has("17 71 1.7 7.5 x7", "7"));
  CHECK_FALSE(has("\0017\001", "7", true));
  CHECK(has("\001Kdeadbeefx", "deadbeef", true));
  CHECK_FALSE(has("\001order-123", "order-12", true));
  CHECK(excerpt("start " + std::string(200, '-') + " value " + std::string(200, '-'), "value",
                16) == "start --...- value -...");
}

}  // namespace
}  // namespace piccolo::sim::traffic
