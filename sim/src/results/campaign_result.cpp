#include <algorithm>

#include "piccolo/sim/campaign.hpp"
#include "results/simulator_limits.hpp"
#include "results/wording.hpp"

namespace piccolo::sim {
namespace {

// Limits the memory, even if many seeds fail.
constexpr std::size_t groups_max = 64;
constexpr std::size_t examples_max = 5;

// A frequent cause must not hide a rare one, which the check may describe in other words, or which
// may need another theme.
bool is_example(const RunResult& run, const std::vector<RunResult>& examples) {
  if (examples.size() < examples_max) return true;
  const std::string words = wording(*run.violation);
  const auto is_alike = [&words](const RunResult& each) {
    return wording(*each.violation) == words;
  };
  return std::ranges::count(examples, run.theme, &RunResult::theme) == 0 ||
         (examples.size() < 2 * examples_max && std::ranges::none_of(examples, is_alike));
}

bool is_quicker(const RunResult& run, const RunResult& than) {
  return run.totals.events < than.totals.events;
}

// The number of seeds in the range before the first one of the shard.
std::uint64_t skipped(const Shard& shard, const SeedRange& seeds) {
  const std::uint64_t count = shard.count;
  return (shard.index + count - seeds.first % count) % count;
}

}  // namespace

std::uint64_t SeedRange::size() const noexcept { return Shard{0, 1}.size(*this); }

std::uint64_t Shard::size(const SeedRange& seeds) const noexcept {
  const std::uint64_t before = skipped(*this, seeds);
  const std::uint64_t span = seeds.last - seeds.first;
  if (seeds.last < seeds.first || before > span) return 0;
  const std::uint64_t after_the_first = (span - before) / count;
  return after_the_first + (after_the_first < UINT64_MAX ? 1 : 0);
}

std::uint64_t Shard::seed_at(const SeedRange& seeds, std::uint64_t position) const noexcept {
  return seeds.first + skipped(*this, seeds) + position * count;
}

void CampaignResult::Unfinished::add(const Unfinished& other) {
  if (other.seeds > 0 && (seeds == 0 || other.first_seed < first_seed)) {
    first_seed = other.first_seed;
    reason = other.reason;
    stack = other.stack;
  }
  seeds += other.seeds;
}

void CampaignResult::add(const RunResult& run) {
  program_files.insert(run.program_files.begin(), run.program_files.end());
  if (is_unfinished(run)) {
    const std::string& message = run.violation->failure.message;
    const std::size_t newline = message.find('\n');
    return unfinished.add({1, run.seed, run.violation->headline(),
                           newline == std::string::npos ? "" : message.substr(newline + 1)});
  }
  totals.add(run.totals);
  if (!run.violation) return;
  ++failed;
  std::string text = signature(*run.violation);
  auto group = std::ranges::find(groups, text, &FailureGroup::signature);
  if (group == groups.end()) {
    // If there are too many groups, the last one also takes all others.
    if (groups.size() == groups_max) {
      group = groups.end() - 1;
      group->signature = "others";
    } else {
      group = groups.insert(groups.end(), FailureGroup{std::move(text), 0, {}, run});
    }
  }
  ++group->seeds;
  if (is_example(run, group->examples)) group->examples.push_back(run);
  if (is_quicker(run, group->quickest)) group->quickest = run;
}

}  // namespace piccolo::sim
