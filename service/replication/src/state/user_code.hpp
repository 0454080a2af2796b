#pragma once

// Calls the user's code, and names it in the exceptions that it throws.

#include <exception>
#include <string>

#include "piccolo/config/printable.hpp"
#include "state/state.hpp"

namespace piccolo::replication::detail {

// `name` returns the words for the call, such as "`restore`". It is only called after an exception.
template <class Name, class Call>
auto call_user_code(const Name& name, const Call& call) {
  try {
    return call();
  } catch (const std::exception& error) {
    throw MachineFailed(std::string(name()) +
                        " threw an exception: " + printable(error.what(), 300));
  } catch (...) {
    throw MachineFailed(std::string(name()) + " threw an exception that is no std::exception");
  }
}

// Tells the observer, which may be null, about a call while it exists.
class ObservedCall {
 public:
  ObservedCall(CallObserver* calls, std::string_view function,
               std::string_view request = {}) noexcept
      : calls_(calls) {
    if (calls_ != nullptr) calls_->begins(function, request);
  }
  ~ObservedCall() {
    if (calls_ != nullptr) calls_->ends();
  }
  ObservedCall(const ObservedCall&) = delete;
  ObservedCall& operator=(const ObservedCall&) = delete;

 private:
  CallObserver* const calls_;
};

}  // namespace piccolo::replication::detail
