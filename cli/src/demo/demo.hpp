#pragma once

// The three nodes of `piccolo demo`: starts them, restarts those that end, and tells the user.

#include <array>
#include <optional>
#include <string>

#include "demo/demo_files.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/os/child_process.hpp"

namespace piccolo::cli {

class Demo {
 public:
  // `program`: how the user has called this program, for the commands that are suggested. All
  // arguments must outlive this object, whose destructor ends the nodes.
  Demo(Env& env, const DemoFolder& folder, std::string program);
  ~Demo();

  // Runs until canceled. Throws UsageError if the nodes do not start.
  Task<void> run();

 private:
  struct Node {
    std::optional<os::ChildProcess> process;
    TimePoint start_at;  // if it has no process
    std::string ending;  // what was said about its end; empty while it works
    bool answers = false;
  };

  void start(std::size_t index);
  // False if canceled.
  Task<bool> wait_for_leader();
  void introduce() const;
  void restart_if_ended(std::size_t index);
  // Asks all nodes. Returns whether all agree on the leader.
  Task<bool> look();
  void tell_changes(std::optional<std::size_t> old_leader);
  std::string reason(std::size_t index) const;

  Env& env_;
  const DemoFolder& folder_;
  const std::string program_;
  const DemoPorts ports_;
  std::array<Node, demo_nodes.size()> nodes_;
  std::optional<std::size_t> leader_;  // the last one that was found
};

}  // namespace piccolo::cli
