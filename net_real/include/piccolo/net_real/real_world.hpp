#pragma once

// The real world: an environment that uses the sockets, clocks and threads of the operating system.
//
//   RealWorld world{RealOptions()};
//   world.start(0, [](Env& env) { return my_program(env); });
//   world.run();
//
// Each loop is one thread with its own environment, so node code is single-threaded. Only the
// functions below that say so may be called from other threads, and an `Inbox` brings their
// messages to a loop. Waking its tasks or using its sockets or timers from there stops the program.

#include <functional>
#include <memory>
#include <string>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// The threads, the data directory and the logging of a `RealWorld`.
struct RealOptions {
  unsigned threads = 1;
  LogLevel log_level = LogLevel::info;
  bool handle_signals = true;    // SIGINT, SIGTERM and SIGHUP, while the world exists
  std::string name = "piccolo";  // in log lines; the other loops are name/1, name/2, ...
  std::string folder{};          // the earlier name of `directory`
  // Threads for `offload`, for all loops. They start with its first call. The destructor of the
  // world waits for the work that has begun.
  unsigned workers = 4;
  // Where the programs of all loops keep their files (`Env::storage`). If it is empty, they have
  // none. It is created with mode 0700 if only its last part is missing, and is locked against
  // other processes.
  std::string directory{};
  // If a task holds its event loop for longer than this, the log has a warning that names it, at
  // most once a minute for each task. `Duration::max()` turns the warnings off.
  Duration slow_task_time = std::chrono::milliseconds(250);
};

// Blocks the signals that a RealWorld handles, on the calling thread. Call it first in `main`, so
// that no signal is lost before the world is created or after it is destroyed.
void hold_signals() noexcept;

// Runs nodes in production, on the operating system's sockets, files, clocks and threads.
class RealWorld {
 public:
  using Program = std::function<Task<void>(Env&)>;

  // Throws std::system_error when the directory cannot be used, with a message that says why.
  explicit RealWorld(const RealOptions& options);
  ~RealWorld();
  RealWorld(const RealWorld&) = delete;
  RealWorld& operator=(const RealWorld&) = delete;

  unsigned loops() const noexcept;
  // Use it on the loop's own thread, or while `run` is not running.
  Env& env(unsigned loop) noexcept;

  // May be called from any thread, before or during `run`. The program is created and runs on the
  // loop's thread. It is kept, with its captures, until its task has been destroyed.
  void start(unsigned loop, Program program);

  // Call it on the loop's thread. Creates another listener on a port on which this world already
  // listens. All of them accept connections from one queue. (SO_REUSEPORT would give each listener
  // its own queue. But it would also let two processes share a port by accident, which breaks the
  // search for a free port.) Fails with `address_not_available` if this world does not listen
  // there.
  Result<Listener> share_listener(unsigned loop, const Endpoint& local);

  // Runs the loops until the programs of loop 0 have ended. Then cancels the programs of the other
  // loops and waits for them. The first signal cancels all programs and waits for them; a second
  // one destroys them immediately. Loop 0 runs on the calling thread. After all programs have
  // ended, rethrows the first exception of a program. May be called again.
  //
  // Unless a loop has ended with an exception or a second signal, it first finishes closing its TLS
  // streams, for two seconds at most. The destructor does the same for streams that are closed
  // later.
  //
  // If this or the destructor still waits a second after the second signal, for a task or offloaded
  // work that does not return, the process exits with 128 plus the signal's number.
  void run();

  // May be called from any thread, while `run` is running. Has the same effect as the first signal.
  void stop();
  // The same for SIGHUP: see `ReloadSignal`.
  void reload();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace piccolo
