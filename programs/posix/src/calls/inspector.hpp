#pragma once

// Fills in the `Inspection` of a host from the system calls of one thread.

#include <memory>
#include <string>

#include "calls/make_call.hpp"
#include "memory/map.hpp"
#include "piccolo/posix/detail/inspection.hpp"
#include "process/process.hpp"

namespace piccolo::posix {

class Inspector {
 public:
  // Null unless `Inspection::watches_calls` is set.
  static std::unique_ptr<Inspector> create(Process& process, const Thread& thread);
  Inspector(Process& process, const Thread& thread, std::shared_ptr<detail::Inspection> inspection);

  // The registers must still have the number and the arguments of the call.
  void before_call();
  void after_call(SysResult result);
  void thread_ends();

 private:
  bool misses_input();
  void search_memory(Extent addresses);
  // `tail`: the bytes before these. Keeps the last ones in it, where the text may begin.
  void search(Extent addresses, std::string& tail);

  Process& process_;
  const Thread& thread_;
  std::shared_ptr<detail::Inspection> inspection_;
  std::string tail_of_reads_;
};

}  // namespace piccolo::posix
