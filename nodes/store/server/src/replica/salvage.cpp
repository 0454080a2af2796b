#include "piccolo/node/store/salvage.hpp"

#include <utility>

#include "piccolo/consensus/detail/salvage.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "replica/entry_check.hpp"

namespace piccolo::store {
namespace {

class SalvagedKeys final : public consensus::Salvager {
 public:
  // As a member, which does not execute the writes that an entry has put off.
  explicit SalvagedKeys(std::uint64_t seed)
      : keyspace_(seed, replies_bytes_max, Keyspace::tables_max, Keyspace::Upgrade::by_header) {}

  Result<void> restore(std::string_view slice) override { return keyspace_.restore(slice); }
  std::string apply(std::string_view entry) override {
    std::string problem = unknown_in_command_entry(entry, newest_data_version);
    if (problem.empty()) keyspace_.execute(entry);
    return problem;
  }
  void begin_snapshot() override { keyspace_.begin_snapshot(); }
  bool next_slice(std::string& slice) override { return keyspace_.next_slice(slice); }
  std::uint64_t size() const { return keyspace_.size(); }

 private:
  Keyspace keyspace_;
};

}  // namespace

Task<Result<void>> salvage(Env& env, Salvaged* result) {
  SalvagedKeys keys(env.random.stream("store.keys").next());
  consensus::Remains remains;
  Task<Result<void>> salvaging = consensus::salvage(env, "", &keys, &remains);
  const Result<void> done = co_await std::move(salvaging);
  result->path = std::move(remains.path);
  result->last = remains.last;
  result->keys = keys.size();
  result->is_outvoted = remains.is_outvoted;
  result->problem = std::move(remains.problem);
  co_return done;
}

}  // namespace piccolo::store
