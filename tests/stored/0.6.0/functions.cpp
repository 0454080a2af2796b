// <piccolo/programs.hpp>: functions as a node, its `ready` command, the setup, a client and the
// final step. $PART chooses a variant.
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>
#include <iostream>
#include <piccolo/programs.hpp>
#include <thread>

namespace programs = piccolo::programs;
using namespace std::chrono_literals;

// Sends a line to port 7000, and returns the reply, or "" after an error.
std::string ask(const char* host, const std::string& line) {
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_family = AF_INET, wanted.ai_socktype = SOCK_STREAM;
  if (getaddrinfo(host, "7000", &wanted, &found) != 0) return "";
  const int server = socket(AF_INET, SOCK_STREAM, 0);
  std::string reply;
  if (connect(server, found->ai_addr, found->ai_addrlen) == 0 &&
      send(server, line.data(), line.size(), MSG_NOSIGNAL) > 0) {
    char buffer[4096] = {};
    for (ssize_t got; (got = read(server, buffer, sizeof buffer)) > 0;)
      reply.append(buffer, static_cast<std::size_t>(got));
  }
  freeaddrinfo(found);
  close(server);
  return reply;
}

// Adds each word to its list, and replies with the list. It only listens after two seconds.
int serve(int, char** argv) {
  const std::string part = argv[1];
  std::thread([] { std::this_thread::sleep_for(2s); }).join();
  const int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const sockaddr_in any{AF_INET, htons(7000), {}, {}};
  if (bind(listener, reinterpret_cast<const sockaddr*>(&any), sizeof any) != 0 ||
      listen(listener, 16) != 0)
    return 1;
  std::cout << "leading\n" << std::flush;
  std::string list = "list";
  if (part != "forgets") std::getline(std::ifstream("list"), list);
  for (;;) {
    const int client = accept(listener, nullptr, nullptr);
    char word[100] = {};
    const ssize_t got = read(client, word, sizeof word);
    if (got > 0 && word[0] != '?')
      std::ofstream("list") << list.append(" ").append(word, static_cast<std::size_t>(got));
    if (list.ends_with("w3") && word[0] != '?') {
      std::cout << "@agree owner lock a\n@agree owner lock b\nFATAL\n" << std::flush;
      if (part == "exits") return 1;
    }
    send(client, list.data(), list.size(), MSG_NOSIGNAL);
    close(client);
  }
}

int ping() { return ask("127.0.0.1", "?").empty(); }
int prepare() { return ask("db", "prepared").empty(); }  // it fails unless `ready` has come first
int write_words(int, char** argv) {
  for (int number = 1; number <= 5; ++number) {
    const std::string word = "w" + std::to_string(number), reply = ask(argv[1], word);
    if (reply.contains("prepared")) std::cout << "@acked words " << word << '\n';
    std::this_thread::sleep_for(100ms);
  }
  for (;;) pause();
}
int read_words() {
  const std::string reply = ask("db", "?");
  if (!reply.empty()) std::cout << "@has words " << reply << '\n';
  return reply.empty();
}

void build(piccolo::sim::Simulation& simulation) {
  const std::string part = secure_getenv("PART");
  programs::add_node(simulation, simulation.add_host("db"), "db", {&serve, {part}},
                     {.checks = part == "checks",
                      .never_prints = part == "never" ? "^FATAL" : "",
                      .leader = "^leading",
                      .ready = &ping});
  simulation.add_client(
      "writer",
      programs::checked(simulation, {&write_words, {part == "astray" ? "nowhere" : "db"}}));
  if (part == "bad-setup") {
    programs::add_setup(simulation, [] { return 1; });
  } else {
    programs::add_setup(simulation, &prepare, 30s);
  }
  if (part != "astray") programs::add_final(simulation, &read_words);
}

int main(int argc, char** argv) { return piccolo::sim::run(argc, argv, &build); }
