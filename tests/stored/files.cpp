// `files write DIRECTORY` writes a RecordLog and an AtomicFile. `files read DIRECTORY` verifies
// their content, and appends a record.

#include <algorithm>
#include <vector>

#include "check.hpp"
#include "piccolo/core/atomic_file.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/net_real/real_world.hpp"

namespace {

using namespace piccolo;
using Bytes = std::vector<std::byte>;

constexpr std::uint64_t segment_bytes = 8192;
constexpr std::uint64_t records = 30;

// Record 20 is empty, and record 21 is larger than a segment.
Bytes content(std::uint64_t number) {
  Bytes bytes(number == 21 ? 10'000 : number % 20 * 97);
  for (std::size_t at = 0; at < bytes.size(); ++at) bytes[at] = static_cast<std::byte>(at + number);
  return bytes;
}

Task<void> write(Env& env, test::Checks& check) {
  AtomicFile file(env.storage, "atomic");
  const Bytes bytes = content(7);
  Result<void> done = co_await file.write(bytes);
  check(done.has_value(), "write the AtomicFile");
  RecordLog log(env, "log", segment_bytes);
  done = co_await log.open();
  for (std::uint64_t number = 1; done && number <= records; ++number) {
    if (number % 7 == 0) {  // a record that is durable, and then replaced
      log.add(bytes);
      done = co_await log.sync();
      log.drop_from(number);
    }
    log.add(content(number));
    done = co_await log.sync();
  }
  check(done.has_value(), "write the RecordLog");
}

Task<void> read(Env& env, test::Checks& check) {
  AtomicFile file(env.storage, "atomic");
  Result<Bytes> bytes = co_await file.read();
  check(bytes == content(7), "content of the AtomicFile");
  RecordLog log(env, "log", segment_bytes);
  const Result<void> opened = co_await log.open();
  check(opened && log.first() == 1 && log.end() == records + 1,
        "open the RecordLog " + log.damage());
  for (std::uint64_t number = 1; opened && number <= records; ++number) {
    bytes = co_await log.read(number);
    check(bytes == content(number), "record " + std::to_string(number));
  }
  const Bytes next = content(1);
  const Result<std::uint64_t> number = co_await log.append(next);
  check(number == records + 1, "append to the RecordLog");
}

Task<void> run(Env& env, RealWorld& world, bool writes, test::Checks& check) {
  Task<void> task = writes ? write(env, check) : read(env, check);
  co_await std::move(task);
  world.stop();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  const bool writes = std::string_view(argv[1]) == "write";
  RealOptions options;
  options.directory = argv[2];
  test::Checks check;
  RealWorld world(options);
  world.start(0, [&](Env& env) { return run(env, world, writes, check); });
  world.run();
  return check.finish();
}
