#include "server_process.hpp"

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "piccolo/os/descriptor_io.hpp"
#include "support/core.hpp"

namespace piccolo::bench {
namespace {

std::uint16_t read_port(int pipe) {
  std::FILE* const file = ::fdopen(pipe, "r");
  unsigned port = 0;
  const bool told = file != nullptr && std::fscanf(file, "%u", &port) == 1;
  if (file != nullptr) std::fclose(file);
  if (!told) throw std::runtime_error("a server did not start to listen");
  return static_cast<std::uint16_t>(port);
}

}  // namespace

ServerProcess::ServerProcess(const ServerOptions& options) {
  os::Pipe pipe = os::make_pipe();
  const auto program =
      std::filesystem::read_symlink("/proc/self/exe").parent_path() / "bench_echo_server";
  process_.emplace(os::Command{
      .arguments = {program.string(), options.kind, std::to_string(options.buffer_bytes),
                    std::to_string(options.threads)},
      .output = pipe.writer.get()});
  pipe.writer = {};
  if (options.threads == 1) pin(process_->id(), another_core());
  port_ = read_port(pipe.reader.release());
  if (::clock_getcpuclockid(process_->id(), &clock_) != 0)
    throw std::runtime_error("no clock of a server");
}

double ServerProcess::cpu_seconds() const {
  timespec now{};
  ::clock_gettime(clock_, &now);
  return static_cast<double>(now.tv_sec) + 1e-9 * static_cast<double>(now.tv_nsec);
}

std::size_t ServerProcess::memory_bytes() const {
  std::ifstream file("/proc/" + std::to_string(process_->id()) + "/smaps_rollup");
  for (std::string word; file >> word;) {
    std::size_t kibibytes = 0;
    if (word == "Pss:" && file >> kibibytes) return kibibytes * 1024;
  }
  throw std::runtime_error("the kernel does not tell a server's memory");
}

}  // namespace piccolo::bench
