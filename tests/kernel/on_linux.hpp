#pragma once

#include <string>

namespace piccolo::test {

// Runs `kernel_cases NAME` on the real kernel, as much like a simulated program as possible: in a
// sandbox and a session of its own, and as user 1000 if the caller is root. Returns its output, and
// then a line with its exit code unless that is 0. With an empty name, returns the list of cases.
//
// A case whose name begins with `container_` is PID 1 of new namespaces instead, and root with
// Docker's capabilities. In its sandbox, `old/directory` is a read-only mount, and `work` a mount.
std::string run_on_linux(const std::string& name);

inline bool is_in_container(const std::string& name) { return name.starts_with("container_"); }
// It needs root, with the capability to create namespaces.
bool can_create_container();

}  // namespace piccolo::test
