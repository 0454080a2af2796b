#include "child.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <utility>

#include "piccolo/os/child_process.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::campaign_test {
namespace {

constexpr std::array signals{SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTERM, SIGINT};

}  // namespace

ChildEnd in_child(const std::function<void()>& action) {
  os::Pipe errors = os::make_pipe();
  os::ChildProcess child([&] {
    dup2(errors.writer.get(), STDERR_FILENO);
    const rlimit no_core{0, 0};
    setrlimit(RLIMIT_CORE, &no_core);
    for (const int signal : signals) static_cast<void>(std::signal(signal, SIG_DFL));
    action();
  });
  std::string text = os::drain(errors);
  return {child.wait(), std::move(text)};
}

struct NoSignalHandlers::Before {
  std::array<struct sigaction, signals.size()> actions{};
};

NoSignalHandlers::NoSignalHandlers() : before_(new Before) {
  for (std::size_t index = 0; index < signals.size(); ++index) {
    struct sigaction by_default{};
    by_default.sa_handler = SIG_DFL;
    sigaction(signals[index], &by_default, &before_->actions[index]);
  }
}

NoSignalHandlers::~NoSignalHandlers() {
  for (std::size_t index = 0; index < signals.size(); ++index) {
    sigaction(signals[index], &before_->actions[index], nullptr);
  }
  delete before_;
}

}  // namespace piccolo::campaign_test
