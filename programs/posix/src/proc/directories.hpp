#pragma once

// The directories that `system_mounts` puts together.

#include <optional>
#include <string_view>

#include "fs/mounts.hpp"
#include "proc/node.hpp"

namespace piccolo::posix {

Nodes list_dev(const Caller& caller);       // dev.cpp
Nodes list_etc(Env& env);                   // etc.cpp: only the files that are simulated
Nodes list_proc(const Caller& caller);      // proc.cpp
Nodes list_proc_net(const Caller& caller);  // proc_net.cpp
Nodes list_proc_sys(const Caller& caller);  // proc_sys.cpp
Nodes list_sys(const Caller& caller);       // sys.cpp

// etc.cpp: the files that Docker replaces.
std::vector<Mount> etc_of_container(Env& env);

// assertions_device.cpp: Piccolo's own files can be found, but are not listed.
std::optional<Node> find_in_dev(const Caller& caller, std::string_view name);
bool is_sink_device(const Inode& inode);  // see `File::is_sink`
std::optional<Node> find_in_proc(const Caller& caller, std::string_view name);

// proc_pid.cpp: self, thread-self and the directories of the processes. Those of threads can be
// found, but are not listed.
Nodes list_processes(const Caller& caller);
std::optional<Node> find_process(const Caller& caller, std::string_view name);

}  // namespace piccolo::posix
