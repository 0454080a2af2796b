#include "bridged.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "piccolo/asio.hpp"

namespace piccolo::differential {
namespace {

namespace asio = boost::asio;

asio::awaitable<int> read_with_asio(bridge::Socket& socket) {
  unsigned char byte = 0;
  co_await socket.async_read_some(asio::buffer(&byte, 1), asio::use_awaitable);
  co_return byte;
}

asio::awaitable<void> sleep_with_asio(bridge::Context& context, Duration time) {
  asio::steady_timer timer(context, time);
  co_await timer.async_wait(asio::use_awaitable);
}

}  // namespace

struct Bridged::State {
  State(Env& env, Stream stream)
      : context(env), socket(context.get_executor(), std::move(stream)) {}

  bridge::Context context;
  bridge::Socket socket;
};

Bridged::Bridged(Env& env, Stream stream)
    : state_(std::make_unique<State>(env, std::move(stream))) {}

Bridged::~Bridged() = default;

Task<Result<int>> Bridged::read_byte() {
  return state_->context.run(read_with_asio(state_->socket));
}

Task<Result<void>> Bridged::sleep(Duration time) {
  return state_->context.run(sleep_with_asio(state_->context, time));
}

}  // namespace piccolo::differential
