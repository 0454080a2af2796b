#pragma once

#include <functional>
#include <memory>

#include "piccolo/core/time.hpp"

namespace piccolo {

class WorldImpl;  // the inside of a world

// The handle of a fault that is in place. Its destructor heals the fault. A handle heals only its
// own fault: if that fault has already ended (because its process was restarted, for example),
// later ones are not affected. A handle may outlive its world. After the world or its programs have
// ended, healing does nothing.
class InjectedFault {
 public:
  InjectedFault() noexcept = default;  // a handle without a fault
  ~InjectedFault() { heal(); }
  InjectedFault(InjectedFault&&) noexcept = default;
  // Heals its previous fault; the other fault is already in place by then.
  InjectedFault& operator=(InjectedFault&& other) noexcept;

  // Only the first call has an effect.
  void heal() noexcept;
  // The world heals the fault at that virtual time, before anything else that happens then.
  void heal_at(TimePoint when);
  // The fault stays in place as long as the world exists.
  void detach() noexcept { world_.reset(); }

 private:
  friend class WorldImpl;
  InjectedFault(std::weak_ptr<WorldImpl> world, std::function<void()> heal) noexcept;

  std::weak_ptr<WorldImpl> world_;  // null: there is nothing to heal
  std::function<void()> heal_;      // called while the world exists
};

}  // namespace piccolo
