// For each guarded function, a node calls it, and the guard must name it.

#include <fcntl.h>
#include <netdb.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <locale>
#include <mutex>
#include <random>
#include <set>
#include <thread>

#include "catch.hpp"
#include "cluster.hpp"
#include "interpose.hpp"
#include "unit/death.hpp"

namespace piccolo::guards {
namespace {

using Offence = void (*)();
Offence planted = nullptr;

Task<void> offend(Env&, Stream, NodeState&) {
  planted();
  co_return;
}

// The output of a cluster whose nodes commit the offence instead of echoing.
std::string said_by(Offence offence) {
  planted = offence;
  NodeParts parts;
  parts.echo = &offend;
  const test::Cluster cluster(2, FaultSet::none(), std::chrono::seconds(1), parts);
  const std::string said = test::abort_message([&cluster] {
    const SimulatedCode guard;
    cluster.run(1);
  });
  return said.substr(0, said.find("qemu: uncaught"));
}

std::set<std::string>& planted_names() {
  static std::set<std::string> all;
  return all;
}

bool remember(const char* name) { return planted_names().insert(name).second; }

// For unused results.
template <class T>
void use(const T& value) {
  static_cast<void>(value);
}

}  // namespace

#define PICCOLO_PLANT(name, ...)                                                \
  [[maybe_unused]] static const bool name##_planted = remember(#name);          \
  TEST_CASE("a node that calls " #name " is caught") {                          \
    CHECK(said_by([] { __VA_ARGS__; }) == "simulated code called " #name "\n"); \
  }

PICCOLO_PLANT(clock_gettime, use(std::chrono::steady_clock::now()))
PICCOLO_PLANT(gettimeofday, timeval now; gettimeofday(&now, nullptr))
PICCOLO_PLANT(time, use(std::time(nullptr)))
PICCOLO_PLANT(timespec_get, timespec now; timespec_get(&now, TIME_UTC))
PICCOLO_PLANT(clock, use(std::clock()))
PICCOLO_PLANT(nanosleep, timespec t{}; nanosleep(&t, nullptr))
PICCOLO_PLANT(clock_nanosleep, timespec t{}; clock_nanosleep(CLOCK_MONOTONIC, 0, &t, nullptr))
PICCOLO_PLANT(usleep, usleep(1))
PICCOLO_PLANT(sleep, sleep(0))
PICCOLO_PLANT(rand, use(std::rand()))
PICCOLO_PLANT(srand, std::srand(1))
PICCOLO_PLANT(random, use(random()))
PICCOLO_PLANT(srandom, srandom(1))
PICCOLO_PLANT(drand48, use(drand48()))
PICCOLO_PLANT(lrand48, use(lrand48()))
PICCOLO_PLANT(mrand48, use(mrand48()))
PICCOLO_PLANT(getrandom, char b[4]; use(getrandom(b, 4, 0)))
PICCOLO_PLANT(getentropy, char b[4]; use(getentropy(b, 4)))
PICCOLO_PLANT(arc4random, use(arc4random()))
PICCOLO_PLANT(arc4random_buf, char b[4]; arc4random_buf(b, 4))
PICCOLO_PLANT(arc4random_uniform, use(arc4random_uniform(6)))
PICCOLO_PLANT(getenv, use(std::getenv("HOME")))
PICCOLO_PLANT(secure_getenv, use(secure_getenv("HOME")))
PICCOLO_PLANT(getpid, use(getpid()))
PICCOLO_PLANT(gethostname, char b[64]; gethostname(b, sizeof b))
PICCOLO_PLANT(pthread_create, std::thread([] {}).join())
PICCOLO_PLANT(socket, use(socket(AF_INET, SOCK_STREAM, 0)))
PICCOLO_PLANT(connect, sockaddr to{}; use(::connect(-1, &to, sizeof to)))
PICCOLO_PLANT(getaddrinfo, addrinfo* found = nullptr;
              use(getaddrinfo("localhost", nullptr, nullptr, &found)))
PICCOLO_PLANT(fopen, use(std::fopen("/dev/urandom", "r")))
PICCOLO_PLANT(fopen64, use(fopen64("/dev/random", "r")))
PICCOLO_PLANT(open, use(::open("/dev/urandom", O_RDONLY)))
PICCOLO_PLANT(open64, use(open64("/dev/random", O_RDONLY)))
PICCOLO_PLANT(openat, use(openat(AT_FDCWD, "/dev/urandom", O_RDONLY)))
PICCOLO_PLANT(openat64, use(openat64(AT_FDCWD, "/dev/random", O_RDONLY)))
PICCOLO_PLANT(syscall, use(::syscall(SYS_getppid)))

TEST_CASE("every guarded function has a test") {
  const auto functions = interposed_functions();
  const std::set<std::string> guarded(functions.begin(), functions.end());
  CHECK(guarded == planted_names());
}

// The C++ library is already compiled, but its calls must be caught, too.
TEST_CASE("a node that reads the system clock through C++ is caught") {
  CHECK(said_by([] { use(std::chrono::system_clock::now()); }) ==
        "simulated code called clock_gettime\n");
}

TEST_CASE("a node that uses a random device file is caught") {
  CHECK_THAT(said_by([] { use(std::random_device("/dev/urandom")()); }),
             test::contains_text("simulated code called open"));
}

TEST_CASE("a node that reads a file through C++ is caught") {
  CHECK_THAT(said_by([] { use(std::ifstream("/dev/urandom").get()); }),
             test::contains_text("open"));
}

TEST_CASE("a node that uses the user's locale is caught") {
#ifdef _LIBCPP_VERSION
  return test::skip("libc++ leaves this to calls within the C library");
#endif
  CHECK(said_by([] { use(std::locale("")); }) == "simulated code called getenv\n");
}

TEST_CASE("a node that sleeps through C++ is caught") {
  CHECK_THAT(said_by([] { std::this_thread::sleep_for(std::chrono::microseconds(1)); }),
             test::contains_text("nanosleep\n"));
}

TEST_CASE("a node without an offence is not caught") {
  CHECK_THAT(said_by([] {}), test::contains_text("did not abort, wait status 0"));
}

}  // namespace piccolo::guards
