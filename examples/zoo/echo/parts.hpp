#pragma once

// Shared parts of the echo worlds: frames over streams, servers s1 to sN that listen, clients c1 to
// cN that connect to them by name, and the condition that clients get answers.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

inline constexpr std::uint16_t echo_port = 7000;

// The time-out of a program for each network operation.
inline constexpr Duration connect_patience = std::chrono::seconds(3);
inline constexpr Duration answer_patience = std::chrono::seconds(3);
inline constexpr Duration idle_patience = std::chrono::seconds(5);
inline constexpr Duration retry_pause = std::chrono::milliseconds(200);

// Format: the length of the rest (4 bytes), the id (8 bytes), and the payload. Numbers have their
// highest byte first.
struct Frame {
  Frame() = default;
  Frame(std::uint64_t number, std::vector<std::byte> bytes)
      : id(number), payload(std::move(bytes)) {}

  bool operator==(const Frame&) const = default;

  std::uint64_t id = 0;
  std::vector<std::byte> payload;
};

inline constexpr std::size_t frame_header = 12;
inline constexpr std::size_t frame_payload_max = 1 << 20;

std::vector<std::byte> encode(const Frame& frame);
std::uint64_t big_endian(std::span<const std::byte> bytes) noexcept;

Task<Result<Frame>> read_frame(Stream& stream);
Task<Result<void>> write_frame(Stream& stream, Frame frame);
// Sends the frame and waits for the next one.
Task<Result<Frame>> ask(Stream& stream, Frame frame);

Task<Result<Stream>> connect_by_name(Env& env, std::string server);

// A client's stream to one server, which is opened again after a failure.
struct Line {
  std::string server;
  Stream stream;
};
// Does nothing if it is not open.
Task<Result<void>> open_line(Env& env, Line& line);
// Opens the line if necessary and sends the request. Closes it if that fails or times out.
Task<Result<Frame>> call(Env& env, Line& line, Frame frame);

// Listens on `echo_port` until it is canceled, with one task for each stream.
using Service = std::function<Task<void>(Env&, Stream)>;
Task<void> serve(Env& env, Service service);
// Echoes each frame until the stream ends or is idle for too long.
Task<void> echo_frames(Env& env, Stream stream);

// Parameters `servers` and `clients`.
std::vector<sim::Parameter> echo_parameters(std::int64_t servers, std::int64_t clients);

struct EchoHosts {
  std::vector<HostId> servers;
  std::vector<HostId> clients;
};
EchoHosts add_echo_hosts(sim::Simulation& sim);
std::vector<std::string> names(sim::Simulation& sim, const std::vector<HostId>& hosts);

// Records which subjects made progress since the faults ended. Subjects are numbered from 0. Each
// one is a host, or several hosts that make progress together.
class Progress {
 public:
  void made(std::size_t subject) { made_[subject] = true; }

  // Declares the condition that all subjects eventually make progress, except those with hosts
  // outside of the core.
  static Progress& expect(sim::Simulation& sim, std::string invariant,
                          std::vector<std::vector<HostId>> subjects, Duration within);
  static Progress& expect(sim::Simulation& sim, std::string invariant,
                          const std::vector<HostId>& subjects, Duration within);

 private:
  bool complete(const sim::Simulation& sim) const;
  std::string tell(sim::Simulation& sim) const;
  bool waits(const sim::Simulation& sim, std::size_t subject) const;

  std::vector<std::vector<HostId>> subjects_;
  std::vector<bool> made_;
};

}  // namespace piccolo::zoo
