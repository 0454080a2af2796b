#pragma once

// Resolves host names. The lookup of the C library blocks and cannot be interrupted, so each name
// has its own thread: a name server that does not answer delays no other name. Requests for a name
// whose lookup is already running share its result, unless they ask for a repeat; then the first
// answer counts for all. The threads are detached, so a world can end without waiting for a name
// server.

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "boost_asio.hpp"
#include "piccolo/core/network.hpp"

namespace piccolo::real {

class Resolver {
 public:
  Resolver();
  ~Resolver() { close(); }
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  // May be called on the thread of any loop; the operation finishes on the same thread.
  void start(boost::asio::io_context& io, ResolveOperation& operation);
  static void forget(ResolveOperation& operation) noexcept;
  // Call it before the loops are destroyed, when no operation is pending. Lookups that are still
  // running then have no effect any more.
  void close() noexcept;

 private:
  struct Request;
  struct Lookup;
  struct Shared;
  using Question = std::pair<std::string, std::optional<Address::Family>>;
  static void work(Shared& shared, const Question& question, Lookup& lookup,
                   bool is_first) noexcept;

  std::shared_ptr<Shared> shared_;
};

}  // namespace piccolo::real
