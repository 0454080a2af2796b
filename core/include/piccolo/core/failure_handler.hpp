#pragma once

// Handles an exception that ended one task, so that other tasks can continue.

#include <exception>
#include <string_view>

namespace piccolo {

class FailureHandler {
 public:
  // `exception` is not null.
  virtual void failed(const std::exception_ptr& exception) noexcept = 0;
  // The same for a server, which knows the kind of task, such as `Request "Put"`, and its client.
  virtual void failed_in(const std::exception_ptr& exception, std::string_view /*task*/,
                         std::string_view /*client*/) noexcept {
    failed(exception);
  }

 protected:
  ~FailureHandler() = default;
};

// Passes the exception to the handler, or rethrows it if there is none.
inline void handle_failure(FailureHandler* failures, const std::exception_ptr& exception) {
  if (failures == nullptr) std::rethrow_exception(exception);
  failures->failed(exception);
}

}  // namespace piccolo
