// A program that gives out numbered tickets, and must never give out a number twice, not even after
// a power loss. docs/start/write-ahead-log.md explains its three versions.

#include "piccolo/testing.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

// What the owners of the tickets know.
struct Tickets {
  void give_out(std::uint64_t number) {
    if (number <= last) is_unique = false;
    last = number;
  }
  std::uint64_t last = 0;
  bool is_unique = true;
};

struct Entry {
  std::uint64_t number = 0;
  std::uint64_t check = 0;  // ~number, so that zeros are not an entry
};

// Writes each number to a journal before it gives out the ticket.
Task<Result<void>> use_journal(Env& env, Tickets& tickets, bool syncs_folder) {
  auto journal = co_await env.storage.open("journal", OpenMode::create);
  if (!journal) co_return failure(journal.error());
  if (syncs_folder) {
    const auto synced = co_await env.storage.sync_directory(".");
    if (!synced) co_return synced;
  }
  Entry entry;
  std::uint64_t last = 0;
  std::uint64_t end = 0;
  for (;; end += sizeof(entry)) {
    const auto got = co_await journal->read_at(end, std::as_writable_bytes(std::span(&entry, 1)));
    if (!got) co_return failure(got.error());
    if (*got < sizeof(entry) || entry.check != ~entry.number) break;
    last = entry.number;
  }
  for (;; end += sizeof(entry)) {
    entry = {last + 1, ~(last + 1)};
    const auto written = co_await journal->write_at(end, std::as_bytes(std::span(&entry, 1)));
    if (!written) co_return written;
    auto synced = co_await journal->sync();
    while (!synced) {
      const auto slept = co_await env.clock.sleep_for(10ms);
      if (!slept) co_return slept;
      synced = co_await journal->sync();
    }
    tickets.give_out(++last);
    const auto slept = co_await env.clock.sleep_for(500ms);
    if (!slept) co_return slept;
  }
}

Task<Result<void>> use_record_log(Env& env, Tickets& tickets) {
  RecordLog log(env, "log");
  const auto opened = co_await log.open();
  if (!opened) co_return opened;
  for (;;) {
    const std::span<const std::byte> nothing;  // the number of the record is the ticket
    const auto number = co_await log.append(nothing);
    if (!number) co_return failure(number.error());
    tickets.give_out(*number);
    const auto slept = co_await env.clock.sleep_for(500ms);
    if (!slept) co_return slept;
  }
}

using Version = std::function<Task<Result<void>>(Env& env, Tickets& tickets)>;

// After an error, it reads everything again.
Task<void> office(Env& env, Tickets& tickets, const Version& version) {
  for (;;) {
    const auto done = co_await version(env, tickets);
    if (!done) env.log.warn("Reading the files again: {}", format_error(done.error()));
    const auto slept = co_await env.clock.sleep_for(100ms);
    if (!slept) co_return;
  }
}

sim::WorldDescription world(std::string name, std::string about, const Version& version) {
  sim::WorldDescription world;
  world.name = std::move(name);
  world.about = std::move(about);
  world.storage = true;
  world.faults =
      FaultSet::parse("kill,power-loss,slow-disk,disk-error,full-disk,torn-write").value();
  world.build = [version](sim::Simulation& sim) {
    auto& tickets = sim.keep<Tickets>();
    sim.add_node(sim.add_host("office"), "office",
                 [&](Env& env) { return office(env, tickets, version); });
    sim.always("no ticket is given out twice", [&tickets] { return tickets.is_unique; });
  };
  return world;
}

int main(int argc, char** argv) {
  sim::Application program;
  program.name = "tickets";
  program.about = "Gives out numbered tickets, and never the same one twice.";
  const auto journal = [](bool syncs_folder) {
    return [=](Env& env, Tickets& tickets) { return use_journal(env, tickets, syncs_folder); };
  };
  program.worlds = {world("journal", "the first version", journal(false)),
                    world("journal2", "syncs its folder", journal(true)),
                    world("record-log", "uses RecordLog", &use_record_log)};
  return sim::run(argc, argv, program);
}
