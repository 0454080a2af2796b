#pragma once

// signalfd(2): reads the pending signals of the thread that reads it, and of its process.

#include <memory>

#include "files/anonymous_file.hpp"
#include "process/process_table.hpp"
#include "process/signal_info.hpp"

namespace piccolo::posix {

class SignalFile final : public AnonymousFile, private Watcher {
 public:
  SignalFile(std::shared_ptr<ProcessTable> table, SignalSet signals, int status_flags);
  ~SignalFile() override;

  void set_signals(SignalSet signals) noexcept;

  std::int64_t read(std::span<std::byte> into) override;
  int ready() override;
  const char* anonymous_name() const noexcept override { return "[signalfd]"; }

 private:
  void changed() noexcept override;

  std::shared_ptr<ProcessTable> table_;
  SignalSet signals_;
};

}  // namespace piccolo::posix
