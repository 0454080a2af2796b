#include "results/out/saved_secrets.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstring>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "piccolo/os/descriptor_io.hpp"
#include "results/out/new_directory.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

// Skips holes, which can be huge.
bool blank_secrets_in_file(const std::filesystem::path& path) try {
  const os::FileDescriptor file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (!file.valid()) return false;
  for (off_t at = ::lseek(file.get(), 0, SEEK_DATA); at >= 0;) {
    const off_t end = ::lseek(file.get(), at, SEEK_HOLE);
    if (end < 0) return false;
    std::string data(static_cast<std::size_t>(end - at), '\0');
    data.resize(os::read_at(file.get(), static_cast<std::uint64_t>(at), data));
    if (blank_secrets(data) &&
        ::pwrite(file.get(), data.data(), data.size(), at) != std::ssize(data))
      return false;
    at = ::lseek(file.get(), end, SEEK_DATA);
  }
  return errno == ENXIO;
} catch (const std::system_error&) {
  return false;
}

}  // namespace

void blank_secrets_below(const std::filesystem::path& directory) {
  if (secret_texts().empty()) return;
  std::error_code ignored;
  const std::vector<std::filesystem::path> paths(
      std::filesystem::directory_iterator(directory, ignored), {});
  for (const std::filesystem::path& path : paths) {
    if (is_directory(path, ignored)) {
      blank_secrets_below(path);
    } else if (!blank_secrets_in_file(path)) {
      remove(path, ignored);
    }
    const std::string name = path.filename();
    if (find_secrets(name).empty()) continue;
    std::error_code error;
    rename(path, unused_path(directory, name), error);
    if (error) remove_all(path, ignored);
  }
}

void blank_secrets_in_payloads(Recording& recording) {
  if (secret_texts().empty()) return;
  // Retransmissions would interrupt the stream of the first packets.
  std::map<std::tuple<std::uint64_t, std::string, bool>, std::vector<std::span<std::byte>>> streams;
  for (const RecordedPacket& each : recording.packets) {
    if (each.payload_bytes == 0) continue;
    streams[{each.view.flow, each.view.source.to_string(), each.retransmission || each.duplicate}]
        .push_back(std::span(recording.payloads).subspan(each.payload_at, each.payload_bytes));
  }
  for (const auto& [key, payloads] : streams) {
    std::string stream;
    for (const std::span<std::byte> each : payloads)
      stream.append(reinterpret_cast<const char*>(each.data()), each.size());
    if (!blank_secrets(stream)) continue;
    std::size_t at = 0;
    for (const std::span<std::byte> each : payloads) {
      std::memcpy(each.data(), &stream[at], each.size());
      at += each.size();
    }
  }
}

}  // namespace piccolo::sim
