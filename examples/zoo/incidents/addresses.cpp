// Two clients that misunderstand what a lookup returns.

#include <algorithm>
#include <functional>
#include <vector>

#include "echo/parts.hpp"
#include "incidents/specimens.hpp"
#include "piccolo/piccolo.hpp"
#include "twins.hpp"

namespace piccolo::zoo {
namespace {

enum class AddressMistake : std::uint8_t { none, first_address, cached_address };

using Addresses = std::vector<Endpoint>;
// The client reports the server as down. It knew these addresses, and has tried the first `tried`.
using GiveUp = std::function<void(const Addresses& known, std::size_t tried)>;

Task<Result<Frame>> ask_at(Env& env, Endpoint server) {
  auto stream = co_await env.network.connect(server);
  if (!stream) co_return failure(stream.error());
  Frame request;
  co_return co_await ask(*stream, std::move(request));
}

Task<void> ask_by_name(Env& env, Progress& progress, GiveUp give_up, AddressMistake mistake) {
  Addresses known;
  for (;;) {
    // Here it is: the first answer of the name server is kept for good.
    if (known.empty() || mistake != AddressMistake::cached_address) {
      auto found = co_await env.network.resolve("s1", echo_port);
      if (found) known = std::move(*found);
    }
    // And here: if the first address fails, the server counts as down.
    const std::size_t count =
        std::min(known.size(), mistake == AddressMistake::first_address ? 1 : SIZE_MAX);
    bool is_answered = false;
    for (std::size_t index = 0; index < count && !is_answered; ++index) {
      const auto answer =
          co_await with_timeout(env.clock, answer_patience, ask_at(env, known[index]));
      is_answered = answer.has_value();
    }
    if (is_answered) {
      progress.made(0);
    } else {
      give_up(known, count);
    }
    const auto slept = co_await env.clock.sleep_for(retry_pause);
    if (!slept) co_return;
  }
}

void build_lookups(sim::Simulation& sim, AddressMistake mistake) {
  const HostId host = sim.add_host("s1");
  sim.add_node(host, "s1", [](Env& env) { return serve(env, echo_frames); });
  Progress& progress =
      Progress::expect(sim, "the client gets answers", std::vector{host}, std::chrono::seconds(60));
  auto& was_hasty = sim.keep<bool>(false);
  const GiveUp give_up = [&sim, &was_hasty, host](const Addresses& known, std::size_t tried) {
    const Endpoint server(sim.world().host_address(host), echo_port);
    const auto untried = known.begin() + static_cast<std::ptrdiff_t>(tried);
    was_hasty = was_hasty || std::find(untried, known.end(), server) != known.end();
  };
  sim.add_client("c1", [&progress, give_up, mistake](Env& env) {
    return ask_by_name(env, progress, give_up, mistake);
  });
  sim.never("the server is reported down without a try", [&was_hasty] { return was_hasty; });
}

}  // namespace

Specimen first_address() {
  return twins(incident("first-address", "a client only tries the first address of a name",
                        "refuse,names,dead-address"),
               "the server is reported down without a try", AddressMistake::first_address,
               build_lookups);
}

Specimen cached_address() {
  return twins(
      incident("cached-address", "a client never looks up a name again after the server has moved",
               "crash,names,new-address"),
      "the client gets answers", AddressMistake::cached_address, build_lookups);
}

}  // namespace piccolo::zoo
