#include "resolver.hpp"

#include <netdb.h>
#include <strings.h>

#include <algorithm>
#include <exception>
#include <fstream>
#include <map>
#include <mutex>
#include <new>
#include <sstream>
#include <thread>
#include <utility>
#include <vector>

#include "boost_asio.hpp"
#include "handler_memory.hpp"
#include "signals_blocked.hpp"
#include "socket_address.hpp"

namespace piccolo::real {
namespace {

using Endpoints = std::vector<Endpoint>;

std::error_code lookup_error(int code) noexcept {
  switch (code) {
    case EAI_AGAIN:
      return make_error_code(Errc::resolve_again);
    case EAI_SYSTEM:
      return system_error(errno);
    case EAI_MEMORY:
      return std::make_error_code(std::errc::not_enough_memory);
    default:  // EAI_NONAME, EAI_NODATA, EAI_ADDRFAMILY, EAI_FAIL: trying again does not help
      return make_error_code(Errc::host_not_found);
  }
}

// Blocks. Returns each address once, with port 0, in the order of RFC 6724, which the C library
// implements.
Result<Endpoints> ask_c_library(const std::string& host, int family) {
  addrinfo hints{};
  hints.ai_family = family;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); code != 0) {
    return failure(lookup_error(code));
  }
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, &::freeaddrinfo);
  Endpoints endpoints;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    if (each->ai_family != AF_INET && each->ai_family != AF_INET6) continue;
    const Endpoint endpoint(to_endpoint(*each->ai_addr).address, 0);
    if (std::ranges::find(endpoints, endpoint) == endpoints.end()) endpoints.push_back(endpoint);
  }
  if (endpoints.empty()) return failure(Errc::host_not_found);
  return endpoints;
}

Result<Endpoints> only_family(Result<Endpoints> found, std::optional<Address::Family> family) {
  if (!found || !family) return found;
  std::erase_if(*found, [family](const Endpoint& each) {
    return each.address.canonical().family() != family;
  });
  if (found->empty()) return failure(Errc::host_not_found);
  return found;
}

bool is_in_hosts_file(const std::string& host) {
  std::ifstream file("/etc/hosts");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string word;
    words >> word;  // the address
    while (words >> word) {
      if (::strcasecmp(word.c_str(), host.c_str()) == 0) return true;
    }
  }
  return false;
}

// A name in /etc/hosts has only the addresses that are listed there. Asked for a family that the
// file lacks, the C library would go on to the name server, which need not even be reachable.
Result<Endpoints> look_up(const std::string& host, std::optional<Address::Family> family) {
  if (!family || is_in_hosts_file(host)) return only_family(ask_c_library(host, AF_UNSPEC), family);
  return ask_c_library(host, family == Address::Family::v4 ? AF_INET : AF_INET6);
}

}  // namespace

// One operation that waits for a name. It owns everything that is needed to finish the operation,
// so a lack of memory cannot leave the operation pending.
struct Resolver::Request {
  Request(boost::asio::io_context& loop, ResolveOperation& asking)
      : io(loop), port(asking.port()), operation(&asking) {}

  void set_result(const Result<Endpoints>& found) {
    result = found;
    if (!result) return;
    for (Endpoint& endpoint : *result) endpoint.port = port;
  }
  void finish() {
    ResolveOperation* const asking = std::exchange(operation, nullptr);
    if (asking == nullptr) return;
    asking->backend = nullptr;
    asking->finish(std::move(result));
  }

  boost::asio::io_context& io;
  std::uint16_t port;
  ResolveOperation* operation;  // used on the loop's thread only; null after it was forgotten
  Result<Endpoints> result = failure(std::errc::not_enough_memory);
  HandlerMemory memory;
};

struct Resolver::Shared {
  using Requests = std::vector<std::shared_ptr<Request>>;
  std::mutex mutex;
  std::map<Question, Requests> requests;  // each question has a thread
};

Resolver::Resolver() : shared_(std::make_shared<Shared>()) {}

void Resolver::close() noexcept {
  const std::lock_guard lock(shared_->mutex);
  shared_->requests.clear();
}

void Resolver::start(boost::asio::io_context& io, ResolveOperation& operation) {
  if (const auto address = Address::parse(operation.host())) {
    const Endpoints itself{Endpoint(address->canonical(), operation.port())};
    return operation.finish(only_family(itself, operation.family()));
  }
  const Question question(operation.host(), operation.family());
  const auto request = std::make_shared<Request>(io, operation);
  const std::lock_guard lock(shared_->mutex);
  auto& requests = shared_->requests;
  const auto under_way = requests.find(question);
  if (under_way != requests.end()) {
    under_way->second.push_back(request);
  } else {
    const auto added = requests.emplace(question, Shared::Requests{request}).first;
    const SignalsBlocked blocked;
    try {
      std::thread([shared = shared_, question] { work(*shared, question); }).detach();
    } catch (const std::exception&) {  // out of threads or memory
      requests.erase(added);
      return operation.finish(failure(Errc::resolve_again));
    }
  }
  operation.backend = request.get();
}

void Resolver::forget(ResolveOperation& operation) noexcept {
  auto* const request = static_cast<Request*>(std::exchange(operation.backend, nullptr));
  if (request != nullptr) request->operation = nullptr;
}

void Resolver::work(Shared& shared, const Question& question) noexcept {
  Result<Endpoints> found = failure(std::errc::not_enough_memory);
  try {
    found = look_up(question.first, question.second);
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): `found` already has this error
  }
  const std::lock_guard lock(shared.mutex);
  const auto requests = shared.requests.extract(question);
  if (requests.empty()) return;  // closed
  for (const auto& request : requests.mapped()) {
    try {
      request->set_result(found);
    } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): already the default
    }
    boost::asio::post(request->io,
                      boost::asio::bind_allocator(HandlerAllocator<void>(request->memory),
                                                  [request] { request->finish(); }));
  }
}

}  // namespace piccolo::real
