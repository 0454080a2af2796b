// The table of table.cpp on Debian's libraft, with libraft's own log and transport.
//
//   replication_libraft ID DIRECTORY ADDRESS:PORT ADDRESS:PORT ADDRESS:PORT
//
// libraft has no protocol for clients, so the leader creates the writes itself, which favours it.
// For each number on its input, a server prints 0 unless it leads. The leader makes that many
// writes, 64 at a time, and prints how many it has completed per second.

extern "C" {
#include <raft.h>
#include <raft/uv.h>
}

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unordered_map>

namespace {

constexpr std::size_t key_bytes = 16;
constexpr std::size_t row_bytes = key_bytes + 100;
constexpr std::size_t padded_bytes = (row_bytes + 7) / 8 * 8;  // libraft's log needs this

struct Server {
  raft core{};
  std::unordered_map<std::string, std::string> values;
  std::array<struct raft_apply, 64> requests{};
  std::size_t count = 0;
  std::size_t sent = 0;
  std::size_t done = 0;
  std::chrono::steady_clock::time_point began;
};

void check(int result, const char* what) {
  if (result != 0) throw std::runtime_error(fmt::format("{}: {}", what, raft_strerror(result)));
}

void report(double rate) {
  fmt::print("{}\n", rate);
  static_cast<void>(std::fflush(stdout));
}

raft_buffer buffer_of(std::string_view bytes) {
  const raft_buffer buffer{raft_malloc(bytes.size()), bytes.size()};
  bytes.copy(static_cast<char*>(buffer.base), bytes.size());
  return buffer;
}

void store_rows(raft_fsm* machine, const raft_buffer& buffer) {
  auto& values = static_cast<Server*>(machine->data)->values;
  const std::string_view rows(static_cast<const char*>(buffer.base), buffer.len);
  for (std::size_t at = 0; at + row_bytes <= rows.size(); at += row_bytes)
    values[std::string(rows.substr(at, key_bytes))] =
        rows.substr(at + key_bytes, row_bytes - key_bytes);
}

int apply_row(raft_fsm* machine, const raft_buffer* command, void** result) {
  store_rows(machine, *command);
  *result = nullptr;
  return 0;
}

int take_snapshot(raft_fsm* machine, raft_buffer** buffers, unsigned* count) {
  std::string rows;
  for (const auto& [key, value] : static_cast<Server*>(machine->data)->values)
    rows.append(key).append(value);
  *buffers = static_cast<raft_buffer*>(raft_malloc(sizeof(raft_buffer)));
  **buffers = buffer_of(rows);
  *count = 1;
  return 0;
}

int restore(raft_fsm* machine, raft_buffer* snapshot) {
  store_rows(machine, *snapshot);
  raft_free(snapshot->base);
  return 0;
}

void write_next(struct raft_apply* request);

void written(struct raft_apply* request, int status, void* /*result*/) {
  check(status, "write");
  auto& server = *static_cast<Server*>(request->data);
  write_next(request);
  if (++server.done < server.count) return;
  const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - server.began;
  report(static_cast<double>(server.count) / seconds.count());
}

void write_next(struct raft_apply* request) {
  auto& server = *static_cast<Server*>(request->data);
  if (server.sent == server.count) return;
  std::string row = fmt::format("key:{:012}", server.sent++ * 48'271 % 100'000);
  row.resize(padded_bytes, 'v');
  const raft_buffer command = buffer_of(row);
  check(raft_apply(&server.core, request, &command, 1, &written), "apply");
}

void begin_load(uv_poll_t* input, int /*status*/, int /*events*/) {
  auto& server = *static_cast<Server*>(input->data);
  std::array<char, 32> line{};
  if (::read(STDIN_FILENO, line.data(), line.size() - 1) <= 0) return uv_stop(input->loop);
  if (raft_state(&server.core) != RAFT_LEADER) return report(0);
  server.count = std::stoul(line.data());
  server.sent = server.done = 0;
  server.began = std::chrono::steady_clock::now();
  for (struct raft_apply& request : server.requests) {
    request.data = &server;
    write_next(&request);
  }
}

void serve(std::span<char*> words) {
  Server server;
  uv_loop_t loop{};
  raft_uv_transport transport{};
  raft_io io{};
  raft_fsm machine{};
  machine.version = 1;
  machine.data = &server;
  machine.apply = &apply_row;
  machine.snapshot = &take_snapshot;
  machine.restore = &restore;
  const raft_id id = std::stoul(words[1]);
  check(uv_loop_init(&loop), "loop");
  check(raft_uv_tcp_init(&transport, &loop), "transport");
  check(raft_uv_init(&io, &loop, words[2], &transport), "directory");
  check(raft_init(&server.core, &io, &machine, id, words[id + 2]), "init");
  raft_set_snapshot_threshold(&server.core, (16U << 20U) / row_bytes);  // as often as Piccolo
  raft_configuration cluster{};
  raft_configuration_init(&cluster);
  for (raft_id each = 1; each <= 3; ++each)
    check(raft_configuration_add(&cluster, each, words[each + 2], RAFT_VOTER), "cluster");
  check(raft_bootstrap(&server.core, &cluster), "bootstrap");
  check(raft_start(&server.core), "start");
  uv_poll_t input{};
  input.data = &server;
  check(uv_poll_init(&loop, &input, STDIN_FILENO), "input");
  check(uv_poll_start(&input, UV_READABLE, &begin_load), "input");
  uv_run(&loop, UV_RUN_DEFAULT);
  std::_Exit(0);  // libraft's threads still use these objects
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 6) return 2;
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));
  serve({argv, static_cast<std::size_t>(argc)});
} catch (const std::exception& error) {
  static_cast<void>(std::fputs(error.what(), stderr));
  return 1;
}
