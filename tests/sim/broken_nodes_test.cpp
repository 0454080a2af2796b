#include "broken_nodes.hpp"

#include "cluster.hpp"
#include "property.hpp"

namespace piccolo::test {
namespace {

using sim::RunResult;

// A bug may violate several invariants. Of the first failing seeds in 1..200, one must violate the
// most important one.
RunResult first_found(const Cluster& cluster, std::string_view invariant) {
  sim::CampaignOptions options;
  options.seeds = {1, 200};
  options.jobs = 2;
  sim::CampaignResult found;
  for (const unsigned failures : {1U, 20U}) {  // usually the first failure is enough
    options.failures_max = failures;
    found = sim::run_campaign(cluster.world, cluster.scenario, options);
    REQUIRE(found.failed > 0);
    for (const sim::FailureGroup& group : found.groups) {
      if (group.quickest.violation->invariant == invariant) return group.quickest;
    }
  }
  FAIL("found only by " << found.groups.front().quickest.violation->invariant << ": "
                        << found.groups.front().quickest.violation->detail);
  return {};
}

void is_found_and_replayed(const BrokenNode& broken) {
  INFO("a node that " << broken.name);
  const Cluster cluster(broken.parts);
  const RunResult first = first_found(cluster, broken.invariant);
  INFO("seed " << first.seed << ": " << first.violation->detail);

  const RunResult again = cluster.run(first.seed);
  REQUIRE(again.violation);
  CHECK(again.violation->invariant == first.violation->invariant);
  CHECK(again.violation->detail == first.violation->detail);
  CHECK(again.violation->at == first.violation->at);
  CHECK(again.trace_hash == first.trace_hash);
}

const BrokenNode& node_that(std::string_view name) {
  for (const BrokenNode& broken : broken_nodes()) {
    if (broken.name == name) return broken;
  }
  FAIL("no broken node is called " << name);
  return broken_nodes().front();
}

}  // namespace

TEST_CASE("a node that forgets to reconnect after a HUP is found") {
  is_found_and_replayed(node_that("forgets to reconnect after a HUP"));
}

TEST_CASE("a node that connects to itself is found") {
  is_found_and_replayed(node_that("connects to itself"));
}

TEST_CASE("a node that echoes the whole buffer after a short read is found") {
  is_found_and_replayed(node_that("echoes the whole buffer after a short read"));
}

TEST_CASE("a node that opens a second stream to a peer is found") {
  is_found_and_replayed(node_that("opens a second stream to a peer"));
}

TEST_CASE("a node that loses the retry timer if refused after a time-out is found") {
  is_found_and_replayed(node_that("loses the retry timer if refused after a time-out"));
}

TEST_CASE("a node that drops the last chunk before close is found") {
  is_found_and_replayed(node_that("drops the last chunk before close"));
}

TEST_CASE("a node that ignores short writes is found") {
  is_found_and_replayed(node_that("ignores short writes"));
}

TEST_CASE("a node that waits forever for an echo is found") {
  is_found_and_replayed(node_that("waits forever for an echo"));
}

TEST_CASE("a node that does not stop when canceled is found") {
  is_found_and_replayed(node_that("does not stop when canceled"));
}

TEST_CASE("a node that throws if a peer resets a stream is found") {
  is_found_and_replayed(node_that("throws if a peer resets a stream"));
}

TEST_CASE("a node that never closes idle connections is found") {
  is_found_and_replayed(node_that("never closes idle connections"));
}

TEST_CASE("a node that never closes its streams is found") {
  is_found_and_replayed(node_that("never closes its streams"));
}

TEST_CASE("a node that writes everything before it reads the echo is found") {
  is_found_and_replayed(node_that("writes everything before it reads the echo"));
}

TEST_CASE("a node that retries at once after a refusal is found") {
  is_found_and_replayed(node_that("retries at once after a refusal"));
}

TEST_CASE("a node that increases its back-off without limit is found") {
  is_found_and_replayed(node_that("increases its back-off without limit"));
}

TEST_CASE("a node that tries only the first address of a name is found") {
  is_found_and_replayed(node_that("tries only the first address of a name"));
}

TEST_CASE("a node that waits by the wall clock is found") {
  is_found_and_replayed(node_that("waits by the wall clock"));
}

TEST_CASE("every broken node has a test") { CHECK(broken_nodes().size() == 17); }

TEST_CASE("failures of liveness are distinguished from other failures") {
  const Cluster forgetful(node_that("forgets to reconnect after a HUP").parts);
  CHECK(first_found(forgetful, "reconnect").violation->liveness);
  const Cluster careless(node_that("echoes the whole buffer after a short read").parts);
  CHECK_FALSE(first_found(careless, "echo").violation->liveness);
}

TEST_CASE("a campaign keeps the lowest failing seeds in order and counts the others") {
  const Cluster cluster(2, FaultSet::all(), std::chrono::seconds(2),
                        node_that("does not stop when canceled").parts);
  const sim::CampaignResult result = cluster.run_all({11, 20});
  CHECK(result.totals.runs == 10);
  CHECK(result.failed == 10);
  const auto kept = failures(result);
  REQUIRE(kept.size() >= 3);
  CHECK(kept[0].seed == 11);
  CHECK(kept[1].seed == 12);
  CHECK(kept[2].seed == 13);
}

}  // namespace piccolo::test
