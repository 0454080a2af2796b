// `AtomicFile` under killed processes and power losses at random moments.

#include <cstring>
#include <stdexcept>
#include <string>

#include "catch.hpp"
#include "crashes.hpp"
#include "piccolo/core/atomic_file.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace {

using std::chrono::microseconds;

// Contents are numbered; 0 is the missing file.
struct Versions {
  std::size_t begun = 0;
  std::size_t durable = 0;
};

std::string content_of(std::size_t version) {
  return std::string(version * 7919 % 10'000, 'x') + std::to_string(version);
}

// Without optimisation, std::ranges::equal would take most of the test's time.
bool has_text(const std::vector<std::byte>& content, const std::string& text) {
  return content.size() == text.size() &&
         std::memcmp(content.data(), text.data(), text.size()) == 0;
}

Task<void> write(Env& env, AtomicFile* file, Versions* versions, Duration patience) {
  const std::size_t version = ++versions->begun;
  const std::string content = content_of(version);
  const Result<void> written =
      co_await with_timeout(env.clock, patience, file->write(std::as_bytes(std::span(content))));
  if (written) versions->durable = version;
}

// What a program has read, it may rely on.
Task<void> read(AtomicFile* file, Versions* versions) {
  const Result<std::vector<std::byte>> content = co_await file->read();
  if (!content && content.error() != std::errc::no_such_file_or_directory)
    throw std::system_error(content.error());
  for (std::size_t version = versions->durable; version <= versions->begun; ++version) {
    const std::string expected = content_of(version);
    const bool is_it = content ? has_text(*content, expected) : version == 0;
    if (!is_it) continue;
    versions->durable = version;
    co_return;
  }
  throw std::runtime_error("the file has neither the durable content nor a newer one");
}

Task<void> program(Env& env, Versions* versions, bool is_last) {
  AtomicFile file(env.storage, "file");
  co_await read(&file, versions);
  Draws draws = env.random.stream("work");
  while (!is_last) {
    const Duration patience = microseconds(draws.chance(1, 3) ? draws.below(2000) : 1'000'000);
    co_await write(env, &file, versions, patience);
    if (draws.chance(1, 5)) co_await read(&file, versions);
  }
}

TEST_CASE("after crashes an atomic file has the durable content or a newer one") {
  const std::uint64_t seeds = seeds_with_crashes();
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Versions versions;
    run_with_crashes(seed,
                     [&](Env& env, bool is_last) { return program(env, &versions, is_last); });
  }
}

}  // namespace
}  // namespace piccolo
