#pragma once

// Tests and invariants observe a world at the boundary between programs and kernels. Observers are
// called synchronously, in the order of the trace. They must not change the world, except by
// `World::report_failure`. An exception from an observer fails the run.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/logger.hpp"
#include "piccolo/core/storage.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

using HostId = std::uint32_t;
using ProcessId = std::uint32_t;
using ConnectionId = std::uint64_t;

enum class Role : std::uint8_t { client, server };

// The end of a stream that a process holds.
struct StreamEnd {
  ConnectionId connection = 0;
  Role role = Role::client;
  ProcessId process = 0;
  Endpoint local;
  Endpoint remote;
};

// A line that an existing program wrote.
struct ProgramLine {
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;
  enum class End : std::uint8_t {
    newline,
    closed,       // the file was closed first
    interrupted,  // its writer never finished it, and another one began a line
    too_long,     // cut off at `bytes_max`; again without text for each `bytes_max` of the rest
  };
  std::string_view text;
  End end = End::newline;
  bool is_assertion = false;       // written to `posix::assertions_path`
  bool is_in_checks_file = false;  // written to `posix::checks_path`; with neither, it was printed
};

// A moment in which a process ran none of its ready tasks: see `WorldOptions::lateness`.
struct LateSpell {
  enum class End : std::uint8_t {
    only_delayed,
    interleaved,  // an operation of the process has completed meanwhile, or a timer has fired
    killed,
  };
  std::string_view task;  // the function of the task that was next
  std::uint32_t line = 0;
  Duration length{0};
  End end = End::only_delayed;
};

// The base class for checks that watch what passes between programs and their kernels.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;

  virtual void process_started(ProcessId) {}
  // `killed`: the process did not end by itself.
  virtual void process_ended(ProcessId, bool /*killed*/) {}
  virtual void process_asked_to_stop(ProcessId) {}  // by `World::stop`
  virtual void listening(ProcessId, const Endpoint&) {}
  virtual void connecting(ProcessId, const Endpoint& /*remote*/) {}
  virtual void connect_failed(ProcessId, const Endpoint& /*remote*/, const std::error_code&) {}
  virtual void connected(const StreamEnd&) {}
  virtual void accepted(const StreamEnd&) {}
  // No bytes: the peer ended its direction.
  virtual void read(const StreamEnd&, std::span<const std::byte>) {}
  virtual void wrote(const StreamEnd&, std::span<const std::byte>) {}
  virtual void stream_failed(const StreamEnd&, const std::error_code&) {}
  // By the program, or by the kernel after the end of the process.
  virtual void closed(const StreamEnd&) {}
  // `datagram_received` has the bytes that the program received: fewer than sent if its buffer was
  // too small.
  virtual void datagram_sent(ProcessId, const Endpoint& /*from*/, const Endpoint& /*to*/,
                             std::span<const std::byte>) {}
  virtual void datagram_received(ProcessId, const Endpoint& /*from*/, const Endpoint& /*to*/,
                                 std::span<const std::byte>) {}
  // Mistakes that the program may not notice. `ExecutorHook` describes them.
  virtual void misused(ProcessId, std::string_view /*what*/) {}
  virtual void scope_not_joined(ProcessId, std::string_view /*what*/) {}
  // An operation on the process's files began. If the process ends now, it may still take effect.
  virtual void storage_begun(ProcessId, const StorageRequest&) {}
  // An operation on the process's files was executed. `path` is that of an open file when it was
  // opened.
  virtual void storage_used(ProcessId, std::string_view /*path*/, const StorageRequest&,
                            const std::error_code&) {}
  // A power loss undid changes that were not synced: "page 3 of `log` kept its old content (#7)".
  // The number is that in `PowerLoss::may_undo`. Or a host was recreated: "`log` was lost because
  // it is outside the volumes".
  virtual void disk_lost(ProcessId, std::string_view /*what*/) {}
  // A fault changed a file without an error: "flipped a bit of byte 17 of `log`".
  virtual void disk_damaged(ProcessId, std::string_view /*what*/) {}
  virtual void logged(ProcessId, LogLevel, std::string_view) {}
  // The process passed a probe: a `buggify` that returned true, or a `reached`.
  virtual void buggified(ProcessId, std::string_view /*site*/) {}
  virtual void reached(ProcessId, std::string_view /*name*/) {}
  // An existing program (`posix::executable`) was started; again for each restart.
  virtual void program_started(ProcessId) {}
  // It, or a child process of it, runs the executable or script at this absolute path.
  virtual void program_loaded(ProcessId, std::string_view /*path*/) {}
  // A line of its standard output or error, without the newline. The last one may be unfinished.
  virtual void program_printed(ProcessId, std::string_view /*line*/) {}
  // Follows each `program_printed`, and has the lines of assertions and the checks file, too.
  virtual void program_wrote(ProcessId, const ProgramLine&) {}
  // It was not killed by the simulation. After a signal, `code` is 128 plus its number.
  virtual void program_exited(ProcessId, int /*code*/) {}
  // One of its processes crashes. True: this does not end the run, and the process dies as on
  // Linux.
  virtual bool tolerates_crash(ProcessId, std::string_view /*what*/) { return false; }
  // The simulated kernel lacks what it asked for: "renameat2(RENAME_WHITEOUT) = EINVAL".
  virtual void program_refused(ProcessId, std::string_view /*call*/) {}
  // One of its system calls has ended or begun to wait: `[1000] close(3) = 0`, with the id of the
  // thread. Only called for threads at whose start some observer `traces_calls`.
  virtual void program_called(ProcessId, std::string_view /*line*/) {}
  virtual bool traces_calls() const { return false; }
  // The run has failed; the code that found the failure is on the stack. Called at most once.
  virtual void run_failed() {}
  // Called after an event and all its immediate consequences, if a program ran or was affected. A
  // process that is late may still have ready tasks: see `World::catch_up`.
  virtual void settled() {}
  // Precedes `wrote` if the kernel takes only the first part of these bytes.
  virtual void write_shortened(const StreamEnd&, std::span<const std::byte> /*offered*/) {}
  // A lookup failed because the world has no such name, and not because of a fault.
  virtual void name_unknown(ProcessId, std::string_view /*name*/) {}
  // Because of a fault, the name server will not answer this question of a lookup.
  virtual void lookup_unanswered(ProcessId) {}
  // A refusal of an optional feature that real kernels or containers often lack, such as io_uring.
  virtual void program_probed(ProcessId process, std::string_view call) {
    program_refused(process, call);
  }
  // An existing program has reached one of `posix::Executable::limits`. The text names the limit.
  virtual void program_hit_limit(ProcessId, std::string_view /*what*/) {}
  // A program with `posix::Executable::line_buffered` may have held back these lines, of which some
  // begin with `@`. If `is_lost`, they were in an output buffer of a process that was killed or
  // stopped. Otherwise a process is writing them in one block, after it slept or used the network.
  virtual void program_buffered(ProcessId, std::string_view /*lines*/, bool /*is_lost*/) {}
  // `Probes::publish` has changed `World::state_of` for this process.
  virtual void state_changed(ProcessId) {}
  // Called when the spell ends.
  virtual void was_late(ProcessId, const LateSpell&) {}
};

}  // namespace piccolo
