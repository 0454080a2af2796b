// Do three servers on libraft agree? Runs them unchanged in a simulated network.
// README.md explains the failures, and the files in repros/.

#include <fmt/format.h>

#include <charconv>
#include <map>

#include "piccolo/posix/executable.hpp"
#include "piccolo/testing.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

// What the servers have said. They must all apply the same numbers in the same order.
class Numbers {
 public:
  void read(const std::string& server, std::string_view line) {
    if (line.starts_with("acknowledged ")) ++acknowledged;
    if (!line.starts_with("applied ")) return;
    const std::uint64_t position = number_after(line, ' ');
    const std::uint64_t number = number_after(line, ':');
    const auto [first, is_new] = applied_.try_emplace(position, server, number);
    if (is_new || first->second.second == number) return;
    difference = fmt::format("{} applied {} as number {}, where {} had applied {}", server, number,
                             position, first->second.first, first->second.second);
  }
  std::uint64_t acknowledged = 0;
  std::string difference;

 private:
  static std::uint64_t number_after(std::string_view line, char sign) {
    const std::string_view rest = line.substr(line.find_first_of("0123456789", line.find(sign)));
    std::uint64_t number = 0;
    std::from_chars(rest.data(), rest.data() + rest.size(), number);
    return number;
  }
  std::map<std::uint64_t, std::pair<std::string, std::uint64_t>> applied_;
};

void build(sim::Simulation& sim, bool streams) {
  auto& numbers = sim.keep<Numbers>();
  std::vector<HostId> hosts;
  std::vector<std::string> addresses;
  for (const char* const name : {"r1", "r2", "r3"}) {
    hosts.push_back(sim.add_host(name));
    addresses.push_back(fmt::format("{}:7000", sim.world().host_address(hosts.back())));
  }
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const std::string name = fmt::format("r{}", i + 1);
    posix::Executable server;
    server.path = NUMBERS;
    server.arguments = {std::to_string(i + 1), "/var/lib/numbers"};
    server.arguments.insert(server.arguments.end(), addresses.begin(), addresses.end());
    if (streams) server.arguments.emplace_back("stream");
    server.restarts_after = 1s;
    server.printed = [&numbers, name](std::string_view line) { numbers.read(name, line); };
    sim.add_node(hosts[i], name, posix::executable(server));
  }
  sim.always(
      "all servers apply the same numbers", [&numbers] { return numbers.difference.empty(); },
      [&numbers] { return numbers.difference; });
  sim.at_heal([&numbers] { numbers.acknowledged = 0; });
  sim.eventually("numbers are acknowledged", 60s, [&numbers] { return numbers.acknowledged > 0; });
}

sim::WorldDescription world(std::string name, std::string about, bool streams) {
  sim::WorldDescription described;
  described.name = std::move(name);
  described.about = std::move(about);
  described.storage = true;
  described.build = [streams](sim::Simulation& sim) { build(sim, streams); };
  return described;
}

int main(int argc, char** argv) {
  sim::Application program;
  program.name = "raft";
  program.about = "Three servers on libraft, in simulated worlds.";
  program.worlds = {
      world("one-by-one", "the leader waits for each number before it adds the next", false),
      world("stream", "the leader adds a number every 100 ms", true),
  };
  return sim::run(argc, argv, program);
}
