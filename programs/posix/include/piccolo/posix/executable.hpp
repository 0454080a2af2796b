#pragma once

// Runs executables of this machine in a simulated world, unchanged:
//
//   sim.add_node(host, "server", posix::executable("/usr/sbin/server", {"--port", "80"}));
//
// The program runs in this process, on the simulated host: it sees the world's network, clock and
// names, and the files of this machine. What it changes is on its simulated disk (`Env::storage`).
// None of its system calls reaches the kernel. The lines that it writes are in the log of the run.
//
// Needs x86-64 and Linux 5.9. docs/reference/programs.md lists what programs can use.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::posix {

// Each host has this device. The lines that programs write to it, however they open it, only go to
// `Observer::program_wrote`. It is not on the disk, so faults do not affect it.
inline constexpr std::string_view assertions_path = "/dev/assertions";

// Describes an unchanged Linux program that runs in a simulated world.
struct Executable {
  std::string path;  // of an ELF file, or of a script that begins with `#!`
  std::vector<std::string> arguments;
  std::string called_as;                 // the program's name for itself; empty: the path
  std::vector<std::string> environment;  // "NAME=value"; adds to or replaces HOME, LANG and PATH
  std::function<void(int code)> ended;   // called when the program has ended by itself
  // The longest time for which the seed preempts one of its threads; 0: it is never preempted.
  // Threads would then rarely overlap, because computing takes no virtual time.
  Duration lock_delay_max = std::chrono::milliseconds(20);
  std::function<void(std::string_view line)> printed = {};  // called with each line that it writes
  // Starts the program again so long after it has ended by itself, as a supervisor does. If its
  // first process then ends with an error, the others are killed.
  std::optional<Duration> restarts_after = {};
  // The world fails if the program makes system calls for longer without waiting once. This is how
  // a server uses a whole processor when an `accept` fails again and again.
  std::optional<Duration> busy_max = {};
  // The working directory, at which a relative `path` begins, too. Empty: that of this process.
  std::string directory = {};
  // glibc, musl, Python, Perl and Ruby write each line of standard output at once, so none is left
  // in a buffer when the program is killed. `isatty` is still false. For other buffers, see
  // `Observer::program_buffered`.
  bool line_buffered = false;
  // If the first process exits with 0 and leaves others, as a daemon does, an error of one of them
  // becomes the exit code of the program.
  bool may_daemonize = false;
  // Only a crash of the first process fails the world. For test suites that let children crash.
  bool children_may_crash = false;
  // Once the first process has ended and only daemons are left (processes in other sessions), they
  // are killed. For a client that starts a helper, as Erlang starts epmd.
  bool ends_daemons = false;
  // SIGABRT is an exit with an error, and no crash. For servers that abort on errors of the disk.
  bool may_abort = false;
  // With `restarts_after`: given the exit code, returns another delay, or nothing to end for good.
  std::function<std::optional<Duration>(int code)> next_start = {};
  // Called when one of its processes ends that had itself connected or sent to an IP address other
  // than the loopback's. After a signal, `code` is 128 plus its number. Not called if the
  // simulation kills the program.
  std::function<void(int code)> request_ended = {};

  // What all programs of the host may use together. A start sets those that have a value.
  struct Limits {
    // Bytes; 2 GiB by default. Beyond it, the largest process is killed with SIGKILL.
    std::optional<std::uint64_t> memory = {};
    // Bytes; 2 GiB by default. Beyond it, writes fail with ENOSPC.
    std::optional<std::uint64_t> disk_size = {};
    // Processes and threads; 2,048 by default. Beyond it, `fork` and `clone` fail with EAGAIN.
    std::optional<std::uint64_t> processes = {};
  };
  Limits limits = {};

  // Gives a host its own root directory, users and owners, as a container has. It is no isolation.
  struct Container {
    // A volume or a bind mount of a container.
    struct Mount {
      enum class Kind : std::uint8_t {
        // A directory of the host's disk, which begins with the files that `root` has there.
        volume,
        // Like `volume`, but common to the hosts that give the same `source`, and without faults.
        // If `source` is an absolute path, it begins with the files of the machine, like `bind`.
        shared,
        bind,   // shows `source`, a path of the machine; changes go to the host's disk
        tmpfs,  // empty at each start of the main program
        file,   // has the content `source`
      };
      Kind kind = Kind::volume;
      std::string source = {};
      std::string target = {};  // absolute; it and its parents need not exist
      bool read_only = false;
      std::uint32_t permissions = 0444;  // of a `file`, which belongs to root

      bool operator==(const Mount&) const = default;
    };
    std::string root;  // the absolute path of the directory that becomes `/`
    std::vector<Mount> mounts = {};
    std::string hostname = {};  // empty: the name of the host
    bool read_only = false;     // outside of its mounts

    bool operator==(const Container&) const = default;
  };
  // The same for all programs of a host. `path` and `directory` are then within it; a missing
  // `directory` is created, and an empty one is `/`.
  std::shared_ptr<const Container> container = {};
  // In a container: USER[:GROUP], as names from its /etc/passwd and /etc/group, or as numbers.
  // Empty: root, with Docker's default capabilities. Unless they are given, HOME is that user's,
  // PATH and HOSTNAME are as in Docker, and there is no LANG.
  std::string user = {};
  enum class Role : std::uint8_t {
    guest,      // as with `docker exec`, but it does not end with the main program
    main,       // its first process is PID 1, and when that ends, so do its other processes
    main_init,  // likewise, but behaves as under `docker run --init`
  };
  Role role = Role::guest;  // in a container
  int stop_signal = 15;     // asks it to end; SIGTERM by default

  // Called before one of its processes writes to a standard output or error that is a pipe.
  // `is_piped`: another process reads it, and it is not the output of the program.
  std::function<void(int process, bool is_piped)> writes_output = {};
  // Called when one of its processes ends, with `code` as for `request_ended`.
  std::function<void(int process, int code)> process_ended = {};
  // Called when one of its processes begins to wait for the network or for a time: at its first
  // such wait, and whenever the thread that wrote its last output gets to one.
  std::function<void(int process)> goes_on = {};
  // Called when such a wait of a request command (see `request_ended`) ends with its timeout or a
  // signal.
  std::function<void()> waited_in_vain = {};

  // A file in which the program reports its results. It is removed before each start.
  struct ResultFile {
    static constexpr std::uint64_t bytes_max = std::uint64_t{16} << 20U;
    std::string path;  // relative to `directory`
    // Called when the first process ends, with the content or an error number: ENOENT, EFBIG,
    // EINVAL if it is no regular file, or why an earlier one could not be removed.
    // If it returns false, an exit code of 0 becomes 1.
    std::function<bool(std::string content, int error)> read;
  };
  std::optional<ResultFile> result_file = {};

  // The files in which the program reports its results.
  // The same for any number of files. If it is set, `result_file` is ignored.
  struct ResultFiles {
    // One result file that the program has written.
    struct Found {
      std::string pattern;
      std::string path;  // equal to `pattern` if that has no wildcard, or matches nothing
      std::string content = {};
      // As for `ResultFile`, or E2BIG if the patterns search more than 100,000 names, or match more
      // than 256 MiB.
      int error = 0;
      WallTime written = {};
    };
    // Paths, in which `*` and `?` match within a name, and `**` matches any number of directories.
    std::vector<std::string> patterns;
    // Gets at least one element for each pattern.
    std::function<bool(std::vector<Found> files)> read;
    // Tells by its first bytes whether a file that only wildcards match is a result. If not, the
    // file is not removed before a start, and `read` only gets it if the program has changed it.
    // Without this function, all files that match are removed.
    std::function<bool(std::string_view beginning)> is_result = {};
    // Returns what `read` would get if the first process ended now.
    using Reader = std::function<std::vector<Found>()>;
    // Called at each start. The reader expires when the first process ends.
    std::function<void(std::weak_ptr<const Reader> reader)> started = {};
  };
  std::optional<ResultFiles> result_files = {};

  // Called when one of its processes opens a TCP connection to this port of the loopback. If it
  // returns an endpoint, the connection leads there instead, over the network. The process still
  // sees the loopback at both ends, as with a port that Docker publishes.
  std::function<std::optional<Endpoint>(std::uint16_t port)> forwarded_port = {};
  // Called when one of its processes has written to its standard output, unless that is a file. It
  // also gets what goes through a pipe to another process.
  std::function<void(int process, std::span<const std::byte> data)> wrote_output = {};

  // For Piccolo's own components, which run a test suite again and again. They may change it
  // between two starts.
  struct Steering {
    // If set, it determines the random bytes of the next start, in place of the seed of the run.
    // Ruby mixes the time into its random numbers, so it is also the default seed of Minitest and
    // RSpec, in the variables SEED and SPEC_OPTS.
    std::optional<std::uint64_t> random_seed = {};
    // If set, it is called after each reading of a clock. The thread then pauses for so long.
    std::function<Duration()> after_reading = {};
    std::uint64_t calls = 0;  // the system calls of all starts so far, without those readings
  };
  std::shared_ptr<Steering> steering = {};
};

// Each start runs the file from the beginning. The world fails `crash` if the program crashes. A
// system call that is not simulated returns an error (`Observer::program_refused`). Throws
// `std::filesystem::filesystem_error` if `directory` does not exist, and as `tree_of`
// (container.hpp).
Program executable(Executable what);
Program executable(std::string path, std::vector<std::string> arguments = {});

}  // namespace piccolo::posix
