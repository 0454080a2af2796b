#pragma once

// `getaddrinfo` on `Env::network`.

#include <netdb.h>

#include <cstdint>
#include <string>
#include <system_error>
#include <vector>

#include "piccolo/asio/detail/lane.hpp"

namespace piccolo::bridge::detail {

struct ResolverState final : IoObject {
  explicit ResolverState(Loop& in) noexcept : IoObject(in), lane(in) {}
  void collect() noexcept override { lane.advance(); }
  void release() noexcept override { lane.release(); }

  Lane lane;
};

class Lookup : public Request {
 public:
  using Request::Request;

  // Finishes, and returns false, if it needs no name server.
  bool prepare(const addrinfo& hints, std::error_code unknown_service);

  std::string host;
  std::string service;
  std::vector<Endpoint> found;

 private:
  bool advance(Lane& lane) final;
  std::error_code keep_wanted(std::vector<Endpoint> all);

  int family_ = AF_UNSPEC;
  int flags_ = 0;
  std::uint16_t port_ = 0;
};

}  // namespace piccolo::bridge::detail
