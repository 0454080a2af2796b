#include "piccolo/asio/bridge.hpp"

#if BOOST_VERSION < 109000
#error "This needs a newer Boost than Debian's: see docs/start/likes.md"
#endif

#include <boost/asio.hpp>
#include <boost/mqtt5/mqtt_client.hpp>

#include "client.hpp"

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace mqtt = boost::mqtt5;
using Client = mqtt::mqtt_client<asio::ip::tcp::socket>;

asio::awaitable<void> publish(Client& client) {
  asio::steady_timer timer(client.get_executor());
  const mqtt::publish_props properties;
  for (int number = 0;; ++number) {
    const std::string text = std::to_string(number);
    co_await client.async_publish<mqtt::qos_e::at_least_once>("numbers/" + text, text,
                                                              mqtt::retain_e::no, properties,
                                                              asio::as_tuple(asio::use_awaitable));
    timer.expires_after(100ms);
    co_await timer.async_wait();
  }
}

asio::awaitable<void> receive(Client& client, const Report& report) {
  const mqtt::subscribe_topic numbers{"numbers/#",
                                      {mqtt::qos_e::at_least_once, mqtt::no_local_e::no}};
  const mqtt::subscribe_props properties;
  for (bool is_subscribed = false;;) {
    if (!is_subscribed) co_await client.async_subscribe(numbers, properties, asio::use_awaitable);
    const auto [error, topic, text, more] =
        co_await client.async_receive(asio::as_tuple(asio::use_awaitable));
    is_subscribed = !error;
    if (!error) report(topic == "numbers/" + text);
  }
}

}  // namespace

piccolo::Task<void> run_client(piccolo::Env& env, piccolo::HostPort server, Report report) {
  piccolo::bridge::Context io(env);
  Client client(io);
  client.brokers(server.host, server.port).keep_alive(5).async_run(asio::detached);
  asio::co_spawn(io, publish(client), asio::detached);
  co_await io.run(receive(client, report));
}
