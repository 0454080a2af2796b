#include "hanging_names.hpp"

#include <dlfcn.h>
#include <netdb.h>

#include <condition_variable>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace piccolo::test {
namespace {

std::mutex mutex;
std::condition_variable released;
bool hanging = false;
// By name. Never destroyed, because abandoned lookups may start while the process exits.
std::map<std::string, int>& begun = *new std::map<std::string, int>();

void hang(const std::string& name) {
  std::unique_lock lock(mutex);
  ++begun[name];
  released.wait(lock, [] { return !hanging; });
}

}  // namespace

HangingNames::HangingNames() {
  const std::lock_guard lock(mutex);
  hanging = true;
}

void HangingNames::release() {
  const std::lock_guard lock(mutex);
  hanging = false;
  released.notify_all();
}

int HangingNames::lookups(const std::string& name) const {
  const std::lock_guard lock(mutex);
  return begun[name];
}

}  // namespace piccolo::test

// Replaces the function of the C library.
extern "C" int getaddrinfo(const char* host, const char* service, const addrinfo* hints,
                           addrinfo** result) {
  using Lookup = decltype(&::getaddrinfo);
  // This function also hides the wrapper of a sanitizer. Without that, ThreadSanitizer reports
  // races on memory that the C library protects with locks of its own.
  static void* const wrapper = ::dlsym(RTLD_DEFAULT, "__interceptor_getaddrinfo");
  static const auto real =
      reinterpret_cast<Lookup>(wrapper != nullptr ? wrapper : ::dlsym(RTLD_NEXT, "getaddrinfo"));
  if (host != nullptr && std::string_view(host).ends_with(".hangs.test")) {
    piccolo::test::hang(host);
    host = "localhost";
  }
  return real(host, service, hints, result);
}
