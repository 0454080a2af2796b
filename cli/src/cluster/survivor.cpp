#include "cluster/survivor.hpp"

#include <fmt/format.h>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/node/store/salvage.hpp"

namespace piccolo::cli {
namespace {

Task<void> run_salvage(Env& env, store::Salvaged* salvaged, Result<void>* outcome) {
  const Result<void> done = co_await store::salvage(env, salvaged);
  *outcome = done;
}

Result<std::string> salvage_keys(const std::string& copy, consensus::Remains& remains) {
  RealOptions real;
  real.log_level = LogLevel::off;
  real.handle_signals = false;
  real.folder = copy;
  store::Salvaged salvaged;
  Result<void> outcome;
  RealWorld world(real);
  world.start(0, [&](Env& env) { return run_salvage(env, &salvaged, &outcome); });
  world.run();
  remains = {salvaged.path, salvaged.last, salvaged.problem, salvaged.is_outvoted};
  if (!outcome) return failure(outcome.error());
  return fmt::format("{} key{}", salvaged.keys, salvaged.keys == 1 ? "" : "s");
}

}  // namespace

std::unique_ptr<consensus::SurvivorBackup> back_up_survivor(const std::filesystem::path& directory,
                                                            const std::string& scratch_prefix) {
  return std::make_unique<consensus::SurvivorBackup>(directory, scratch_prefix, consensus::Terms(),
                                                     &salvage_keys);
}

}  // namespace piccolo::cli
