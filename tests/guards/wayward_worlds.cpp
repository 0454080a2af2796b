// Worlds whose nodes bypass their `Env`, or whose functions throw. wayward_test.py runs them.

#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <future>
#include <iostream>
#include <thread>

#include "piccolo/sim.hpp"
#include "piccolo/sim/usage.hpp"

#ifdef WITH_POSIX
#include "piccolo/posix/executable.hpp"
#endif

namespace wayward {

using namespace piccolo;
using namespace std::chrono_literals;
using sim::Simulation;

// The guard must not change what a call does.
void require(bool has_worked) {
  if (!has_worked) throw std::runtime_error("a call has failed");
}

void write_stream() { require(static_cast<bool>(std::ofstream("ticket") << 1 << std::flush)); }
void open_socket() { require(close(socket(AF_INET, SOCK_DGRAM, 0)) == 0); }

void start_thread() {
  bool has_run = false;
  std::thread([&has_run] { has_run = true; }).join();
  require(has_run);
}

void start_child() {
  const pid_t child = fork();
  if (child == 0) _exit(7);
  int status = 0;
  require(waitpid(child, &status, 0) == child && WEXITSTATUS(status) == 7);
}

void write_temporary_file() {
  std::string path = "scratch-";
  path.append(6, 'X');
  require(close(mkstemp(path.data())) == 0 && unlink(path.c_str()) == 0);
}

void resolve_address() {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_ADDRCONFIG;  // asks the kernel for its addresses
  addrinfo* found = nullptr;
  if (getaddrinfo("127.0.0.1", nullptr, &hints, &found) == 0) freeaddrinfo(found);
}

// A trapped call would kill the process if SIGSYS were really blocked or handled.
void use_signals() {
  struct sigaction action{};
  action.sa_handler = [](int) { getppid(); };
  sigfillset(&action.sa_mask);
  require(sigaction(SIGUSR1, &action, nullptr) == 0 && sigaction(SIGSYS, &action, nullptr) == 0);
  sigset_t before;
  sigset_t pending;
  pthread_sigmask(SIG_BLOCK, &action.sa_mask, &before);
  require(raise(SIGUSR1) == 0 && sigpending(&pending) == 0 && sigismember(&pending, SIGUSR1) == 1);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

// While it waits, every other signal is blocked, including SIGSYS.
void wait_for_signal(const std::function<int(const sigset_t*)>& wait) {
  struct sigaction action{};
  action.sa_handler = [](int) { getppid(); };
  sigset_t mask;
  sigset_t before;
  sigfillset(&mask);
  pthread_sigmask(SIG_BLOCK, &mask, &before);
  sigdelset(&mask, SIGUSR1);
  require(sigaction(SIGUSR1, &action, nullptr) == 0 && raise(SIGUSR1) == 0);
  require(wait(&mask) == -1 && errno == EINTR);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void do_harmless_things() {
  require(std::ifstream("/proc/self/exe").get() == 0x7f);
  std::cout << "printed\n" << std::flush;
  std::cerr << "printed\n";
  std::ofstream("/dev/null") << 1;
  const int copy = dup(STDOUT_FILENO);
  const int memory = memfd_create("buffer", 0);
  require(write(copy, "\n", 1) == 1 && write(memory, "x", 1) == 1);
  close(copy);
  close(memory);
  require(open("missing", O_RDONLY) == -1 && errno == ENOENT);
  use_signals();
}

Task<void> node(Env& env, std::function<void()> deed) {
  const auto slept = co_await env.clock.sleep_for(1ms);
  if (!slept) co_return;
  env.log.info("begins");
  deed();
  env.probes.reached("done");
  co_await env.clock.sleep_for(1h);
}

// `--only SEED` restricts the misbehaviour to one seed.
bool misbehaves(Simulation& sim) {
  const auto only = static_cast<std::uint64_t>(sim.parameters().count("only"));
  return only == 0 || only == sim.world().seed();
}

void add_node(Simulation& sim, const std::function<void()>& deed = nullptr) {
  const std::function<void()> chosen = deed && misbehaves(sim) ? deed : [] {};
  sim.add_node(sim.add_host("a"), "a", [chosen](Env& env) { return node(env, chosen); });
}

struct Watcher final : Observer, TraceSink {
  explicit Watcher(std::function<void()> with) : action(std::move(with)) {}
  void reached(ProcessId, std::string_view) override { action(); }
  void recorded(std::uint64_t, const TraceEvent&) noexcept override { action(); }
  std::function<void()> action;
};

struct AtExit {
  explicit AtExit(std::function<void()> with) : action(std::move(with)) {}
  ~AtExit() noexcept(false) { action(); }
  AtExit(const AtExit&) = delete;
  AtExit& operator=(const AtExit&) = delete;
  std::function<void()> action;
};

Task<void> writes_when_killed(Env& env) {
  const AtExit saver(&write_stream);
  co_await env.clock.sleep_for(1h);
}

class Worlds {
 public:
  void add(std::string name, const std::function<void(Simulation&)>& build) {
    sim::WorldDescription& world = program.worlds.emplace_back();
    world.name = std::move(name);
    world.duration = 1s;
    world.faults = FaultSet::none();
    world.parameters = {
        sim::Parameter::count("only", "the seed that misbehaves", 0, 0, 1000),
        sim::Parameter::count("allow", "1: files, 2: sockets, 4: threads", 0, 0, 7)};
    world.build = [build](Simulation& sim) {
      const auto allowed = static_cast<unsigned>(sim.parameters().count("allow"));
      if ((allowed & 1U) != 0) sim.allow_real_files();
      if ((allowed & 2U) != 0) sim.allow_real_sockets();
      if ((allowed & 4U) != 0) sim.allow_real_threads();
      sim.always("true", [] { return true; });
      build(sim);
    };
  }

  void add_deed(std::string name, const std::function<void()>& deed) {
    add(std::move(name), [deed](Simulation& sim) { add_node(sim, deed); });
  }

  // `use` gets a function that throws in the seeds that misbehave, and otherwise returns true.
  void add_thrower(std::string name,
                   const std::function<void(Simulation&, const sim::Condition&)>& use) {
    add(std::move(name), [use](Simulation& sim) {
      add_node(sim);
      use(sim,
          [throws = misbehaves(sim)] { return throws ? throw std::out_of_range("no key") : true; });
    });
  }

  sim::Application program;
};

// Prints the error of one call. It only runs where no interface is up.
void reach(const char* address, std::string_view how) {
  ifaddrs* interfaces = nullptr;
  require(getifaddrs(&interfaces) == 0);
  for (const ifaddrs* each = interfaces; each != nullptr; each = each->ifa_next)
    require((each->ifa_flags & IFF_UP) == 0);
  freeifaddrs(interfaces);
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  hints.ai_socktype = how == "connect" ? SOCK_STREAM : SOCK_DGRAM;
  addrinfo* to = nullptr;
  require(getaddrinfo(address, "7000", &hints, &to) == 0);
  const int opened = socket(to->ai_family, to->ai_socktype, 0);
  mmsghdr message{};
  message.msg_hdr.msg_name = to->ai_addr;
  message.msg_hdr.msg_namelen = to->ai_addrlen;
  long result = 0;
  if (how == "connect") result = connect(opened, to->ai_addr, to->ai_addrlen);
  if (how == "sendto") result = sendto(opened, "x", 1, 0, to->ai_addr, to->ai_addrlen);
  if (how == "sendmsg") result = sendmsg(opened, &message.msg_hdr, 0);
  if (how == "sendmmsg") result = sendmmsg(opened, &message, 1, 0);
  std::cerr << "errno " + std::to_string(result < 0 ? errno : 0) + ";\n";
  close(opened);
  freeaddrinfo(to);
}

Task<void> reaches_when_destroyed(Env& env) {
  const std::shared_ptr<void> at_end(nullptr, [](void*) { reach("10.0.0.1", "connect"); });
  co_await env.clock.sleep_for(1h);
}

void add_outbound_calls(Worlds& all) {
  all.add("after-failure", [](Simulation& sim) {
    sim.add_node(sim.add_host("a"), "a", &reaches_when_destroyed);
    sim.at_heal([&sim] { sim.violated("x", ""); });
  });
  for (const char* const how : {"connect", "sendto", "sendmsg", "sendmmsg"})
    all.add_deed(how, [how] { reach("10.0.0.1", how); });
  all.add_deed("ipv6", [] { reach("fd00::1", "connect"); });
  all.add_deed("mapped", [] { reach("::ffff:10.0.0.1", "connect"); });
  all.add_deed("loopback", [] { reach("127.0.0.1", "connect"); });
  all.add_deed("from-thread", [] {
    std::thread([] { std::thread(&reach, "10.0.0.1", "connect").join(); }).join();
  });
  all.add_deed("then-throw", [] {
    reach("10.0.0.1", "connect");
    throw std::runtime_error("no database");
  });
}

void add_real_calls(Worlds& all) {
  all.add_deed("stream", &write_stream);
  all.add_deed("fopen", [] { require(std::fclose(std::fopen("ticket", "a")) == 0); });
  all.add_deed("mkstemp", &write_temporary_file);
  all.add_deed("rename", [] { require(std::rename("missing", "ticket") == -1); });
  all.add_deed("mkdir", [] { mkdir("data", 0700); });
  all.add_deed("syscall", [] { syscall(SYS_unlinkat, AT_FDCWD, "missing", 0); });
  all.add("opened-earlier", [](Simulation& sim) {
    auto& file = sim.keep<std::ofstream>("journal");
    add_node(sim, [&file] { file << 1 << std::flush; });
  });
  all.add("killed", [](Simulation& sim) {
    const ProcessId node = sim.add_node(sim.add_host("a"), "a", &writes_when_killed);
    sim.at_heal([&sim, node] { sim.world().terminate(node); });
  });
  all.add_deed("socket", &open_socket);
  all.add_deed("getaddrinfo", &resolve_address);
  all.add_deed("thread", &start_thread);
  all.add_deed("async", [] { require(std::async(std::launch::async, [] { return true; }).get()); });
  all.add_deed("fork", &start_child);
  // NOLINTNEXTLINE(cert-env33-c,concurrency-mt-unsafe,bugprone-command-processor): under test
  all.add_deed("system", [] { require(std::system("exit 7") == 7 * 256); });
  all.add_deed("everything", [] {
    use_signals();
    start_thread();
    open_socket();
    write_stream();
  });
  all.add_deed("harmless", &do_harmless_things);
  all.add_deed("sigsuspend", [] { wait_for_signal(&sigsuspend); });
  all.add_deed("ppoll", [] {
    wait_for_signal([](const sigset_t* mask) { return ppoll(nullptr, 0, nullptr, mask); });
  });
  all.add("outside", [](Simulation& sim) {
    start_thread();
    add_node(sim);
    auto& watcher = sim.keep<Watcher>(&write_stream);
    sim.world().add_observer(watcher);
    sim.world().watch_trace(&watcher);
    sim.at_heal(&open_socket);
    sim.at_end("saved", [&sim] {
      sim.world().watch_trace(nullptr);
      write_stream();
      return std::string();
    });
  });
  all.add_deed("abort", [] { std::abort(); });
  all.add_deed("pause", [] { pause(); });
#ifdef WITH_POSIX
  all.add("beside-executable", [](Simulation& sim) {
    sim.add_node(sim.add_host("b"), "b", posix::executable("/bin/sh", {"-c", "echo 1 > /tmp/x"}));
    add_node(sim, &open_socket);
  });
#endif
}

void add_throwers(Worlds& all) {
  using Throws = const sim::Condition&;
  const auto count = [](Throws throws) { return [throws] { return throws() ? 1U : 0U; }; };
  const auto text = [](Throws throws) {
    return [throws] { return std::string(throws() ? "" : "?"); };
  };
  all.add_thrower("build", [](Simulation&, Throws throws) { throws(); });
  all.add_thrower("always", [](Simulation& sim, Throws throws) { sim.always("x", throws); });
  all.add_thrower("eventually",
                  [](Simulation& sim, Throws throws) { sim.eventually("x", 1s, throws); });
  all.add_thrower("sometimes", [](Simulation& sim, Throws throws) { sim.sometimes("x", throws); });
  all.add_thrower("at-end", [=](Simulation& sim, Throws throws) { sim.at_end("x", text(throws)); });
  all.add_thrower("at-heal", [](Simulation& sim, Throws throws) { sim.at_heal(throws); });
  all.add_thrower("counter",
                  [=](Simulation& sim, Throws throws) { sim.counter("x", count(throws)); });
  all.add_thrower("progress", [=](Simulation& sim, Throws throws) { sim.progress(count(throws)); });
  all.add_thrower("require",
                  [](Simulation& sim, Throws throws) { sim.require_in_some_run("x", throws); });
  all.add_thrower("set-up",
                  [](Simulation& sim, Throws throws) { sim.set_up(1s, [] {}, throws, nullptr); });
  all.add_thrower("set-up-state", [=](Simulation& sim, Throws throws) {
    sim.set_up(1s, [] {}, [&sim] { return !misbehaves(sim); }, text(throws));
  });
  all.add_thrower("destructor", [](Simulation& sim, Throws throws) { sim.keep<AtExit>(throws); });
  all.add_thrower("observer", [](Simulation& sim, Throws throws) {
    sim.world().add_observer(sim.keep<Watcher>(throws));
  });
  all.add_thrower("role", [=](Simulation& sim, Throws throws) {
    sim.role("x", [throws] { return std::vector<ProcessId>(throws() ? 1 : 0); });
  });
  all.add_thrower("upgrade", [](Simulation& sim, Throws throws) { sim.upgradable(0, throws); });
  all.add_thrower("state", [=](Simulation& sim, Throws throws) {
    sim.never("x", [&sim] { return misbehaves(sim); }, text(throws));
  });
  all.add("number", [](Simulation& sim) {
    if (misbehaves(sim))
      throw 42;  // NOLINT(hicpp-exception-baseclass,bugprone-std-exception-baseclass)
    add_node(sim);
  });
  all.add("usage", [](Simulation& sim) {
    if (misbehaves(sim)) throw sim::UsageError("too few nodes; add one");
    add_node(sim);
  });
}

}  // namespace wayward

int main(int argc, char** argv) {
  wayward::Worlds all;
  all.program.name = "wayward_worlds";
  wayward::add_real_calls(all);
  wayward::add_outbound_calls(all);
  wayward::add_throwers(all);
  return piccolo::sim::run(argc, argv, all.program);
}
