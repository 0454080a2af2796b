#pragma once

// A store whose members are processes of `piccolo node`. They end with this process.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "../temporary_folder.hpp"
#include "namespace.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/resp.hpp"
#include "piccolo/os/child_process.hpp"

namespace piccolo::store_real {

inline constexpr const char* password = "secret";
inline constexpr Duration request_timeout = std::chrono::seconds(2);

struct Machine {
  Address address;
  std::string folder;                     // of the data
  const netns::Namespace* net = nullptr;  // null: that of the calling thread
};

// Use it on one thread, which must live as long as the cluster. Functions throw std::system_error.
class Cluster {
 public:
  // `home` is the network of the calling thread; null if all machines are in it.
  Cluster(std::string program, std::vector<Machine> machines, const netns::Namespace* home);
  ~Cluster() = default;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  std::size_t size() const noexcept { return machines_.size(); }
  std::vector<Endpoint> for_clients() const;
  std::string member(std::size_t node) const;  // "10.0.0.1:19919"

  void start(std::size_t node);
  void kill(std::size_t node);  // SIGKILL, and waits for the end
  void pause(std::size_t node) const;
  bool is_paused(std::size_t node) const;  // according to the kernel
  void resume(std::size_t node) const;
  // The last line of its log if the process has ended by itself; otherwise empty.
  std::string failure(std::size_t node);

 private:
  std::string file(std::size_t node, const char* type) const;

  const std::string program_;
  const std::vector<Machine> machines_;
  const netns::Namespace* const home_;
  const TemporaryFolder files_;
  std::vector<std::optional<os::ChildProcess>> processes_;
};

// Sends a command to a node. Null if there was no reply within the time-out of requests.
Task<store::ReplyValue> ask(Env& env, Endpoint node, std::vector<std::string> words);

// Whether the node answers `INFO`, and the reply contains this text.
Task<bool> reports(Env& env, Endpoint node, const char* text);
Task<bool> is_leader(Env& env, Endpoint node);
// Waits until the member is the leader, which it becomes if all members work.
Task<void> make_leader(Env& env, const Cluster* cluster, std::size_t node);

}  // namespace piccolo::store_real
