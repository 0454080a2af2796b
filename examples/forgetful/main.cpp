// The echo cluster, with a planted bug in its nodes. `./dev run` finds it:
//
//   forgetful sim --config config.toml --faults hup

#include "piccolo/node/world/cluster.hpp"
#include "piccolo/testing.hpp"

using namespace piccolo;

namespace {

// The bug: a hang-up of the peer is not reported, so the node never connects to that peer again.
Task<void> talk(Env& env, Stream stream, NodeState& node, Mailbox<PeerEnd>& report) {
  Mailbox<PeerEnd> ends(1);
  co_await talk_to_peer(env, std::move(stream), node, ends);
  const auto end = co_await ends.receive();
  if (end && *end != Errc::end_of_stream) report.try_send(*end);
}

}  // namespace

int main(int argc, char** argv) {
  sim::WorldDescription world = sim::cluster_world({.talk = &talk});
  world.name = "forgetful";
  world.about = "a cluster of echo nodes that do not reconnect after a hang-up";
  return sim::run(argc, argv, world);
}
