#pragma once

// Asio's resolvers on `Env::network`. The functions are those of Asio's service.

#include <tuple>
#include <vector>

#include "piccolo/asio/detail/env_socket.hpp"
#include "piccolo/asio/detail/lookup.hpp"

namespace piccolo::bridge::detail {

template <class Service>
class EnvResolver : private LazyState<ResolverState> {
 public:
  using LazyState::LazyState;
  using Query = Service::query_type;
  using Results = Service::results_type;
  using Where = Service::endpoint_type;

  void cancel() { state().lane.cancel(); }

  Results resolve(const Query& query, ErrorCode& error) {
    Immediate<Lookup> lookup(loop());
    if (describe(query, lookup)) loop().refuse_blocking("resolve");
    error = asio_error(lookup.error());
    return results_of(lookup);
  }
  template <class Handler, class Executor>
  void async_resolve(const Query& query, Handler& handler, const Executor& executor) {
    const auto results = [](const Lookup& lookup) { return std::tuple(results_of(lookup)); };
    Lookup& added = make_handled<Lookup>(loop(), handler, executor, results);
    if (describe(query, added)) state().lane.add(added);
  }

  Results resolve(const Where& /*address*/, ErrorCode& /*error*/) { refuse_reverse(); }
  template <class Handler, class Executor>
  void async_resolve(const Where& /*address*/, Handler& /*handler*/, const Executor& /*executor*/) {
    refuse_reverse();
  }

 private:
  [[noreturn]] void refuse_reverse() {
    loop().refuse("look up the name of an address", "use the address itself");
  }
  // False if the lookup has finished already.
  bool describe(const Query& query, Lookup& lookup) {
    lookup.host = query.host_name();
    lookup.service = query.service_name();
    return lookup.prepare(query.hints(), ErrorCode(net::error::service_not_found));
  }
  static Results results_of(const Lookup& lookup) {
    std::vector<Where> all;
    all.reserve(lookup.found.size());
    for (const Endpoint& each : lookup.found) all.push_back(asio_endpoint<Where>(each));
    return Results::create(all.begin(), all.end(), lookup.host, lookup.service);
  }
};

}  // namespace piccolo::bridge::detail
