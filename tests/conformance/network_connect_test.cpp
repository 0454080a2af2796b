// Connecting over a network with faults.

#include <utility>

#include "network.hpp"
#include "piccolo/core/scope.hpp"
#include "talk.hpp"

namespace piccolo::conformance {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

struct Attempt {
  std::string outcome;
  Duration took{0};
};

Task<Attempt> attempt(Env& env, Endpoint to) {
  const TimePoint begun = env.clock.now();
  const auto stream = co_await env.network.connect(to);
  co_return Attempt{outcome(stream), env.clock.now() - begun};
}

Setup with_syn_retries(std::uint32_t retries) {
  Setup setup;
  setup.kernel.syn_retries = retries;
  setup.kernel.synack_retries = retries;
  return setup;
}

Task<void> is_refused(Env& env, Wire* wire) {
  const Attempt got = co_await attempt(env, service_at(Place::b));
  CHECK_HERE(got.outcome == "connection_refused");
  CHECK_HERE(got.took >= milliseconds(40));
  CHECK_HERE(wire->timing(got.took, milliseconds(40)) == "on time");
}

NETWORK_CASE("connect to a port without a listener is refused after one round trip") {
  play(backend, Setup(milliseconds(20)), is_refused, nobody);
}

Task<void> is_accepted(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  const Attempt got = co_await attempt(env, service_at(Place::b));
  CHECK_HERE(got.outcome == "ok");
  CHECK_HERE(got.took >= milliseconds(40));
  CHECK_HERE(wire->timing(got.took, milliseconds(40)) == "on time");
}

Task<void> accepts(Env& env, Wire* wire) {
  const Stream stream = co_await wait_for_call(env, wire);
  CHECK_HERE(stream.is_open());
}

NETWORK_CASE("connect takes one round trip") {
  play(backend, Setup(milliseconds(20)), is_accepted, accepts);
}

Task<void> is_cut_off(Env& env, Wire* wire) {
  wire->cut(Place::a);
  wire->cut(Place::b);
  const Attempt got = co_await attempt(env, service_at(Place::b));
  CHECK_HERE(got.outcome == "timed_out");
  CHECK_HERE(wire->timing(got.took, seconds(3)) ==
             "on time");  // the SYN, after 1 s its retry, then 2 s
}

NETWORK_CASE("connect to a machine that is cut off times out after the last SYN") {
  play(backend, with_syn_retries(1), is_cut_off, nobody);
}

Task<void> hears_nothing(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  wire->cut(Place::b);
  const Attempt got = co_await attempt(env, service_at(Place::b));
  CHECK_HERE(got.outcome == "timed_out");
  CHECK_HERE(wire->timing(got.took, seconds(3)) == "on time");
  wire->announce(2);
}

Task<void> accepts_nobody(Env& env, Wire* wire) {
  Listener listener = listen_or_throw(env, Endpoint(Address(), service));
  wire->announce(1);
  co_await reached(env, wire, 2);
}

NETWORK_CASE("connect times out if only the link back is cut") {
  play(backend, with_syn_retries(1), hears_nothing, accepts_nobody);
}

Task<void> is_patient(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  const Attempt got = co_await attempt(env, service_at(Place::b));
  CHECK_HERE(got.outcome == "ok");
  CHECK_HERE(wire->timing(got.took, milliseconds(1002)) == "on time");
}

Task<void> is_cut_for_a_while(Env& env, Wire* wire) {
  Listener listener = listen_or_throw(env, Endpoint(Address(), service));
  wire->cut(Place::a);
  wire->announce(1);
  co_await env.clock.sleep_for(milliseconds(500));
  wire->mend(Place::a);
  const Stream stream = co_await accept_or_throw(&listener);
  CHECK_HERE(stream.is_open());
}

NETWORK_CASE("connect succeeds with the next SYN after the link heals") {
  play(backend, with_syn_retries(2), is_patient, is_cut_for_a_while);
}

Task<void> hears_late(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  wire->cut(Place::b);
  wire->announce(2);
  const Attempt got = co_await attempt(env, service_at(Place::b));
  CHECK_HERE(got.outcome == "ok");
  CHECK_HERE(wire->timing(got.took, milliseconds(1002)) == "on time");
}

Task<void> is_unheard_for_a_while(Env& env, Wire* wire) {
  Listener listener = listen_or_throw(env, Endpoint(Address(), service));
  wire->announce(1);
  co_await reached(env, wire, 2);
  co_await env.clock.sleep_for(milliseconds(500));
  wire->mend(Place::b);
  const Stream stream = co_await accept_or_throw(&listener);
  CHECK_HERE(stream.is_open());
}

NETWORK_CASE("connect succeeds after the link back heals") {
  play(backend, with_syn_retries(2), hears_late, is_unheard_for_a_while);
}

Task<void> cut_after_answer(Env& env, Wire* wire) {
  while (wire->packets(Place::b) == 0) {
    const auto slept = co_await env.clock.sleep_for(milliseconds(1));
    if (!slept) co_return;
  }
  wire->cut(Place::a);
}

// The SYN arrives and its answer is on the way, but the ACK for that is lost.
Task<Stream> call_losing_the_last_word(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  Scope scope(env.executor);
  scope.spawn(cut_after_answer(env, wire));
  Stream stream = co_await connect_or_throw(env, service_at(Place::b));
  co_await scope.join();
  wire->mend(Place::a);
  co_return stream;
}

Task<void> listens_after_the_handshake(Env& env, Wire* wire) {
  const TimePoint begun = env.clock.now();
  Stream stream = co_await call_losing_the_last_word(env, wire);
  const std::string greeting = co_await read(&stream);
  CHECK_HERE(greeting == "[hello]");
  // The SYN-ACK is repeated after a second and acknowledged. Then the greeting arrives.
  CHECK_HERE(wire->timing(env.clock.now() - begun, milliseconds(40 + 1000 + 120)) == "on time");
}

Task<void> greets(Env& env, Wire* wire) {
  Stream stream = co_await wait_for_call(env, wire);
  const std::string sent = co_await write(&stream, "hello");
  CHECK_HERE(sent == "5");
}

NETWORK_CASE("the server repeats its SYN-ACK if the last ACK of the handshake is lost") {
  play(backend, Setup(milliseconds(40)), listens_after_the_handshake, greets);
}

Task<void> speaks_after_the_handshake(Env& env, Wire* wire) {
  const TimePoint begun = env.clock.now();
  Stream stream = co_await call_losing_the_last_word(env, wire);
  const std::string sent = co_await write(&stream, "hi");
  CHECK_HERE(sent == "2");
  const std::string greeting = co_await read(&stream);
  CHECK_HERE(greeting == "[hello]");
  CHECK_HERE(wire->timing(env.clock.now() - begun, milliseconds(160)) == "on time");
}

Task<void> listens_and_greets(Env& env, Wire* wire) {
  Stream stream = co_await wait_for_call(env, wire);
  const std::string got = co_await read(&stream);
  CHECK_HERE(got == "[hi]");
  co_await write(&stream, "hello");
}

NETWORK_CASE("data replaces the last ACK of the handshake if that is lost") {
  play(backend, Setup(milliseconds(40)), speaks_after_the_handshake, listens_and_greets);
}

Task<void> is_accepted_over_v6(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  const Endpoint to(address_of(Place::b, Address::Family::v6), service);
  Stream stream = co_await connect_or_throw(env, to);
  CHECK_HERE(stream.local_endpoint().address == address_of(Place::a, Address::Family::v6));
  const std::string got = co_await read(&stream);
  CHECK_HERE(got == "[six]");
}

Task<void> accepts_over_v6(Env& env, Wire* wire) {
  const Endpoint any(Address::any(Address::Family::v6), service);
  Listener listener = listen_or_throw(env, any);
  wire->announce(1);
  Stream stream = co_await accept_or_throw(&listener);
  CHECK_HERE(stream.remote_endpoint().address == address_of(Place::a, Address::Family::v6));
  const std::string sent = co_await write(&stream, "six");
  CHECK_HERE(sent == "3");
}

NETWORK_CASE("IPv6 works between two machines") {
  if (skip_without_ipv6(backend)) return;
  play(backend, Setup(milliseconds(1)), is_accepted_over_v6, accepts_over_v6);
}

// The first two fill a queue of one (Linux keeps one more than it is asked to), the third's SYN is
// dropped, and comes again.
Task<void> is_one_too_many(Env& env, Wire* wire) {
  co_await reached(env, wire, 1);
  const Stream first = co_await connect_or_throw(env, service_at(Place::b));
  const Stream second = co_await connect_or_throw(env, service_at(Place::b));
  co_await env.clock.sleep_for(milliseconds(10));  // the last word of its handshake arrives
  wire->announce(2);
  const Attempt third = co_await attempt(env, service_at(Place::b));
  CHECK_HERE(third.outcome == "ok");
  CHECK_HERE(wire->timing(third.took, milliseconds(1002)) == "on time");
  wire->announce(3);
}

Task<void> accepts_late(Env& env, Wire* wire) {
  Listener listener = listen_or_throw(env, Endpoint(Address(), service), 1);
  wire->announce(1);
  co_await reached(env, wire, 2);
  co_await env.clock.sleep_for(milliseconds(300));
  const Stream first = co_await accept_or_throw(&listener);
  const Stream second = co_await accept_or_throw(&listener);
  const Stream third = co_await accept_or_throw(&listener);
  co_await reached(env, wire, 3);
}

NETWORK_CASE("a SYN is dropped while the backlog is full, and its retry succeeds") {
  play(backend, with_syn_retries(2), is_one_too_many, accepts_late);
}

Task<void> has_no_route(Env& env, Wire*) {
  const Attempt got = co_await attempt(env, Endpoint(Address::v4(192, 0, 2, 1), service));
  CHECK_HERE(got.outcome == "network_unreachable");
}

// A simulated host has a default route to a router that drops the packets.
NETWORK_CASE_NOT_YET_SIMULATED(
    "connect to an address without a route fails with network_unreachable") {
  play(backend, with_syn_retries(1), has_no_route, nobody);
}

}  // namespace
}  // namespace piccolo::conformance
