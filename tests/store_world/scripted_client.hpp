#pragma once

// A connection to a `ScriptedStore` that stays open between the steps of a test.

#include <cstddef>
#include <deque>
#include <initializer_list>
#include <string>
#include <string_view>

#include "scripted_store.hpp"

namespace piccolo::test {

class ScriptedClient {
 public:
  // `from`: a host that the test has added to the world.
  ScriptedClient(ScriptedStore& store, HostId from, HostId node,
                 std::uint16_t port = StoreConfig().client_port);
  ~ScriptedClient();
  ScriptedClient(const ScriptedClient&) = delete;
  ScriptedClient& operator=(const ScriptedClient&) = delete;

  // These do not run the world. `lines`: commands of words, separated by semicolons.
  std::size_t send(std::string_view lines);
  void send_words(std::initializer_list<std::string_view> words);
  void send_bytes(std::string_view bytes) { unsent_ += bytes; }

  // Runs the world until the next replies have arrived, and returns them in the form "OK; [1 nil]".
  // An error is its whole text. A long text is its first letter and its size: "v*5000". "closed" is
  // the orderly end of the connection, and "silence" a minute without a reply.
  std::string next(std::size_t count = 1);
  std::string ask(std::string_view lines) { return next(send(lines)); }
  // The replies up to the end of the connection, without that end.
  std::deque<std::string> rest();

  bool reads = true;

 private:
  Task<void> run(Env& env, Endpoint node);
  Task<void> write_forever(Env& env, Stream* stream);
  std::string next_one();

  ScriptedStore& store_;
  ProcessId process_;
  std::string unsent_;
  std::string received_;
  std::string end_;
};

}  // namespace piccolo::test
