#include "client_setup.hpp"

#include <utility>

#include "output/junit_file.hpp"
#include "suite_values.hpp"

namespace piccolo::programs {

void collect_results(const sim::ProgramSection& client, ProcessId process,
                     std::optional<ClientErrors>& judge, posix::Executable& program) {
  if (client.results.empty()) return;
  program.result_files = {.patterns = result_patterns(client),
                          .read =
                              [&judge, process](const auto& files) {
                                return !judge || judge->cases().take_results(process, files);
                              },
                          .is_result = &begins_as_junit};
  program.result_files->started = [&judge, process](auto reader) {
    if (judge) judge->set_result_reader(process, std::move(reader));
  };
  program.wrote_output = [&judge, process](int child, std::span<const std::byte> data) {
    if (judge) judge->cases().passes().wrote_output(process, child, data);
  };
}

// A fault can move a host, so its address is looked up for each connection.
void forward_localhost(const sim::Programs& programs, const sim::ProgramSection& client,
                       const World& world, const std::map<std::string, HostId>& hosts,
                       posix::Executable& program) {
  if (client.localhost.empty()) return;
  std::map<std::uint16_t, std::pair<HostId, std::uint16_t>> targets;
  for (const sim::ProgramSection::ForwardedPort& each : client.localhost)
    targets[each.port] = {hosts.at(node_hosts_called(programs, each.host).at(0)), each.host_port};
  program.forwarded_port = [&world, targets](std::uint16_t port) -> std::optional<Endpoint> {
    const auto found = targets.find(port);
    if (found == targets.end()) return std::nullopt;
    const auto [host, host_port] = found->second;
    return Endpoint(world.host_address(host, Address::Family::v4), host_port);
  };
}

}  // namespace piccolo::programs
