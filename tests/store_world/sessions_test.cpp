// Passwords, databases, and the memory of replies.

#include <list>
#include <string>

#include "catch.hpp"
#include "scripted_client.hpp"

namespace piccolo::test::sessions {

using namespace std::chrono_literals;

TEST_CASE("sessions: each password of the list logs in, with any user name") {
  StoreConfig config;
  config.password = "new";
  config.other_passwords = {"old"};
  ScriptedStore store(1, config);
  ScriptedClient client(store, store.world.add_host("app"), 0);
  CHECK(client.ask("AUTH other").starts_with("WRONGPASS"));
  CHECK(client.ask("AUTH new old; RESET; AUTH new; RESET; AUTH app old; SET a 1") ==
        "OK; RESET; OK; RESET; OK; OK");
  CHECK(client.ask("RESET; AUTH old other").contains("WRONGPASS"));
  CHECK(client.ask("HELLO 2 AUTH app new; GET a").ends_with("; 1"));
  CHECK(store.logs[0].contains("warn: Failed login"));
}

TEST_CASE("sessions: after a refused SELECT, nothing runs in database 0") {
  ScriptedStore store(1);
  ScriptedClient client(store, store.world.add_host("app"), 0);
  CHECK(client.ask("SELECT 1") == "ERR DB index is out of range");
  for (const char* const line : {"SET a 1", "GET a", "EVAL x 0", "WATCH a", "FLUSHALL"})
    CHECK(client.ask(line).starts_with("ERR The store has only database 0"));
  CHECK(client.ask("MULTI; SET a 1; EXEC").contains("EXECABORT"));
  CHECK(client.ask("PING; SELECT 0; GET a") == "PONG; OK; nil");
  CHECK(client.ask("MULTI; SELECT 1; SET a 1; EXEC").contains("EXECABORT"));
  CHECK(client.ask("GET a") == "nil");
}

TEST_CASE("sessions: the replies to one entry stay within `client_buffer_bytes`") {
  StoreConfig config;
  config.client_buffer_bytes = 1 << 20;
  ScriptedStore store(1, config);
  REQUIRE(store.ask(0, {"SET", "a", std::string(100'000, 'v')}) == "OK");
  const HostId host = store.world.add_host("app");
  std::list<ScriptedClient> clients;
  while (clients.size() < 40) REQUIRE(clients.emplace_back(store, host, 0).ask("PING") == "PONG");
  {
    const InjectedFault pause = store.world.inject(Pause{0});
    for (ScriptedClient& each : clients) each.send("GETEX a EX 600");
    store.run_for(100ms);
  }
  std::size_t values = 0;
  for (ScriptedClient& each : clients) {
    const std::string reply = each.next();
    values += reply == "v*100000";
    CHECK((reply == "v*100000" || reply.ends_with("would exceed `client_buffer_bytes`")));
  }
  CHECK(values >= 1);
  CHECK(values <= 20);
  CHECK(clients.back().ask("GETEX a EX 600") == "v*100000");
}

}  // namespace piccolo::test::sessions
