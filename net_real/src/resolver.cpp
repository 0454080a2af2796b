#include "resolver.hpp"

#include <exception>
#include <map>
#include <mutex>
#include <new>
#include <thread>
#include <utility>
#include <vector>

#include "boost_asio.hpp"
#include "handler_memory.hpp"
#include "name_lookup.hpp"
#include "signals_blocked.hpp"

namespace piccolo::real {
namespace {

// A lookup that is under way is repeated at most twice, because its threads cannot be stopped.
constexpr unsigned threads_per_question_max = 3;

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

// The requests that wait for the answer to one question.
struct Resolver::Lookup {
  std::vector<std::shared_ptr<Request>> requests;
  unsigned threads = 0;
};

struct Resolver::Shared {
  std::mutex mutex;
  std::map<Question, std::shared_ptr<Lookup>> lookups;
};

Resolver::Resolver() : shared_(std::make_shared<Shared>()) {}

void Resolver::close() noexcept {
  const std::lock_guard lock(shared_->mutex);
  for (const auto& [question, lookup] : shared_->lookups) lookup->requests.clear();
  shared_->lookups.clear();
}

void Resolver::start(boost::asio::io_context& io, ResolveOperation& operation) {
  if (const auto address = Address::parse(operation.host())) {
    const Endpoints itself{Endpoint(address->canonical(), operation.port())};
    return operation.finish(only_family(itself, operation.family()));
  }
  const Question question(operation.host(), operation.family());
  const auto request = std::make_shared<Request>(io, operation);
  const std::lock_guard lock(shared_->mutex);
  auto& lookups = shared_->lookups;
  const auto under_way = lookups.find(question);
  const bool is_first = under_way == lookups.end();
  const auto lookup = is_first ? std::make_shared<Lookup>() : under_way->second;
  lookup->requests.push_back(request);
  if (is_first) lookups.emplace(question, lookup);
  if (is_first || (operation.is_repeat() && lookup->threads < threads_per_question_max)) {
    const SignalsBlocked blocked;
    try {
      std::thread([shared = shared_, question, lookup, is_first] {
        work(*shared, question, *lookup, is_first);
      }).detach();
      ++lookup->threads;
    } catch (const std::exception&) {  // out of threads or memory
      if (is_first) {
        lookups.erase(question);
        return operation.finish(failure(Errc::resolve_again));
      }
    }
  }
  operation.backend = request.get();
}

void Resolver::forget(ResolveOperation& operation) noexcept {
  auto* const request = static_cast<Request*>(std::exchange(operation.backend, nullptr));
  if (request != nullptr) request->operation = nullptr;
}

void Resolver::work(Shared& shared, const Question& question, Lookup& lookup,
                    bool is_first) noexcept {
  const Result<Endpoints> found = look_up_blocking(question.first, question.second);
  // If a repeat fails, the first thread can still get an answer.
  if (!is_first && !found && found.error() != Errc::host_not_found) return;
  const std::lock_guard lock(shared.mutex);
  const auto requests = std::exchange(lookup.requests, {});
  if (requests.empty()) return;  // the resolver is closed, or another thread was faster
  shared.lookups.erase(question);
  for (const auto& request : requests) {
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
