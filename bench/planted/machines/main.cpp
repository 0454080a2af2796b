// The simulation tests of three services with planted bugs. The environment variable
// PLANTED_MISTAKE turns on one of the bugs that bench/planted/machines.toml lists.

#include "inventory.hpp"
#include "jobs.hpp"
#include "locks.hpp"
#include "piccolo/replication/world.hpp"
#include "tally.hpp"

using namespace piccolo;

int main(int argc, char** argv) {
  using jobs::JobsV1;
  using jobs::JobsV2;
  sim::Application app;
  app.name = "machines_planted";
  app.worlds = {
      replication::world<locks::Locks>(&locks::workload, &locks::invariant),
      replication::world<inventory::Inventory>(&inventory::workload, &inventory::invariant),
      replication::world<JobsV2>(&jobs::workload<JobsV2>, &jobs::invariant),
      replication::upgrade_world<JobsV1, JobsV2>(&jobs::workload<JobsV1>, &jobs::workload<JobsV2>,
                                                 &jobs::invariant),
      // Only for the bugs in the library: it changes to sliced snapshots, which hold up commands.
      replication::upgrade_world<tally::Tally, tally::Tally2>(
          &tally::adds<tally::Tally>, &tally::all_requests, &tally::wrong_sum),
  };
  return sim::run(argc, argv, app);
}
