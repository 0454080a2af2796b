#pragma once

// Shows whether the captures of a callable outlive its task, without reading freed memory.

#include <memory>
#include <set>

#include "support.hpp"

namespace piccolo::service_test {

struct Captures {
  std::set<const void*> alive;
  int uses = 0;  // that have ended while their capture was alive
  Flag is_in_use;
};

// For a callable to capture by value. Each copy is registered by its address.
class Capture {
 public:
  explicit Capture(Captures& all) : all_(&all) { all_->alive.insert(this); }
  Capture(const Capture& other) : Capture(*other.all_) {}
  Capture& operator=(const Capture&) = delete;
  ~Capture() { all_->alive.erase(this); }

  // A use lasts until the result is destroyed.
  std::shared_ptr<const void> use() const {
    all_->is_in_use.set();
    return {this,
            [all = all_](const void* used) { all->uses += all->alive.contains(used) ? 1 : 0; }};
  }

 private:
  Captures* all_;
};

}  // namespace piccolo::service_test
