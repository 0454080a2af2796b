#pragma once

// pidfd_open(2): refers to a process, and is readable when that has ended.

#include <memory>
#include <utility>

#include "files/anonymous_file.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {

class PidFile final : public AnonymousFile, private Watcher {
 public:
  PidFile(std::shared_ptr<ProcessTable> table, int process, int status_flags)
      : AnonymousFile(status_flags), table_(std::move(table)), id_(process), has_ended_(is_gone()) {
    table_->process_ended.add(*this);
  }
  ~PidFile() override { table_->process_ended.remove(*this); }

  int process_id() const noexcept { return id_; }

  int ready() override { return has_ended_ ? POLLIN | POLLRDNORM : 0; }
  bool can_change_owner() const noexcept override { return true; }
  const char* anonymous_name() const noexcept override { return "[pidfd]"; }

 private:
  bool is_gone() const noexcept { return id_ != init_id && table_->find(id_) == nullptr; }
  void changed() noexcept override {
    if (has_ended_ || !is_gone()) return;
    has_ended_ = true;
    watchers.notify(POLLIN);
  }

  std::shared_ptr<ProcessTable> table_;
  int id_;
  bool has_ended_;
};

}  // namespace piccolo::posix
