// Which acknowledgements are delayed, and for how long, by the rules of Linux.

#include "tcp/delayed_ack.hpp"

#include "lab.hpp"
#include "piccolo/net_sim/packet_tap.hpp"

namespace piccolo::test {
namespace {

using std::chrono::milliseconds;

constexpr std::uint64_t full = 1448;

// The receiving end of a stream.
class Receiver {
 public:
  explicit Receiver(std::uint64_t window = 64 * 1024)
      : limits_{milliseconds(40), window, milliseconds(200)} {}

  // Returns whether the data is acknowledged at once.
  bool gets(std::uint64_t length) {
    received_ += length;
    ack_.data_arrived(now_, length, full, limits_);
    return acknowledged(ack_.due(received_));
  }
  bool reads_all() { return acknowledged(ack_.due_after_read(received_, true)); }
  bool reads_a_part() { return acknowledged(ack_.due_after_read(received_, false)); }
  void sends() {
    ack_.sent(received_);
    ack_.data_sent(now_);
  }
  void waits(Duration time) { now_ += time; }
  void waits_in_vain() {
    ack_.waited_in_vain(limits_);
    ack_.sent(received_);
  }
  void gets_again() {
    ack_.hurry(limits_);
    ack_.sent(received_);
  }
  // The number of consecutive messages that are acknowledged at once, at most 50.
  int hasty(std::uint64_t length) {
    int count = 0;
    while (count < 50 && gets(length)) ++count;
    return count;
  }
  Duration patience(Duration round_trip = milliseconds(1)) const {
    return ack_.patience(round_trip);
  }

 private:
  bool acknowledged(bool due) {
    if (due) ack_.sent(received_);
    return due;
  }

  DelayedAck ack_;
  DelayedAck::Limits limits_;
  std::uint64_t received_ = 0;
  TimePoint now_{std::chrono::seconds(1)};
};

TEST_CASE("the first acknowledgements of a stream are not delayed") {
  CHECK(Receiver().hasty(100) == 16);
  // With a small window, their number is that of the segments in half the window. The segment size
  // is 536 bytes until longer ones arrive.
  CHECK(Receiver(8 * 1024).hasty(100) == 7);
  CHECK(Receiver(1).hasty(100) == 2);
}

TEST_CASE("after the first messages, every second full segment is acknowledged at once") {
  Receiver receiver;
  CHECK(receiver.hasty(full) == 16);
  CHECK(receiver.gets(full));
  CHECK_FALSE(receiver.gets(full));
  CHECK(receiver.gets(full));
}

TEST_CASE("acknowledgements are delayed after an answer, until an answer is missing") {
  Receiver receiver;
  CHECK(receiver.gets(100));
  receiver.sends();
  CHECK_FALSE(receiver.gets(100));
  CHECK_FALSE(receiver.reads_all());
  receiver.sends();
  CHECK_FALSE(receiver.gets(100));
  CHECK_FALSE(receiver.reads_all());
  receiver.waits_in_vain();
  CHECK(receiver.gets(100));
}

TEST_CASE("data sent much later does not count as an answer") {
  Receiver receiver;
  CHECK(receiver.gets(100));
  receiver.waits(milliseconds(40));
  receiver.sends();
  CHECK(receiver.gets(100));
}

TEST_CASE("a second small message is acknowledged when both are read") {
  Receiver receiver;
  CHECK(receiver.gets(100));
  receiver.sends();
  CHECK_FALSE(receiver.gets(100));
  CHECK_FALSE(receiver.gets(100));
  CHECK_FALSE(receiver.reads_a_part());
  CHECK(receiver.reads_all());
}

TEST_CASE("without answers, reading small messages acknowledges them") {
  Receiver receiver;
  receiver.hasty(100);
  CHECK_FALSE(receiver.reads_a_part());
  CHECK(receiver.reads_all());
  CHECK_FALSE(receiver.reads_all());
}

TEST_CASE("a retransmission ends all delays") {
  Receiver receiver;
  CHECK(receiver.gets(100));
  receiver.sends();
  CHECK_FALSE(receiver.gets(100));
  receiver.gets_again();
  CHECK(receiver.hasty(100) >= 15);
}

TEST_CASE("the delay adapts to the interval between messages, within limits") {
  Receiver receiver;
  receiver.hasty(100);
  CHECK(receiver.patience() == milliseconds(40));
  // Without an answer, the delay doubles to 80 ms and then to 160 ms. The round trip still limits
  // it.
  receiver.waits_in_vain();
  receiver.waits_in_vain();
  CHECK(receiver.patience() == milliseconds(40));
  CHECK(receiver.patience(milliseconds(70)) == milliseconds(70));
  CHECK(receiver.patience(std::chrono::seconds(1)) == milliseconds(160));
  // Half the previous delay, plus the time since the last message.
  receiver.waits(milliseconds(100));
  CHECK_FALSE(receiver.gets(100));
  CHECK(receiver.patience(std::chrono::seconds(1)) == milliseconds(180));
  // Messages in quick succession reduce it to the minimum.
  for (int message = 0; message < 20; ++message) receiver.gets(100);
  CHECK(receiver.patience(std::chrono::seconds(1)) < milliseconds(41));
}

TEST_CASE("after a pause longer than the RTO, acknowledgements are not delayed") {
  Receiver receiver;
  receiver.hasty(100);
  receiver.waits(milliseconds(150));
  CHECK_FALSE(receiver.gets(100));
  receiver.waits(milliseconds(201));
  CHECK(receiver.gets(100));
}

// The timestamp that the server echoes in acknowledgements without data.
class AckTap final : public PacketTap {
 public:
  void packet(const PacketView& packet) noexcept override {
    const bool bare = packet.payload_bytes == 0 && !packet.tcp.flags.syn && !packet.tcp.flags.fin;
    if (packet.step == PacketStep::sent && packet.tcp.to == Role::client && bare) {
      last = packet.tcp.echo;
    }
  }
  TimePoint last;
};

TEST_CASE("a delayed acknowledgement echoes the timestamp of the first segment") {
  AckTap answers;
  Lab lab;
  lab.world.tap_packets(&answers);
  lab.run(lab.server, [](Env& env, Lab* in) -> Task<void> {
    Listener listener = conformance::listen_or_throw(env, in->at_server());
    Stream stream = co_await conformance::accept_or_throw(&listener);
    co_await conformance::read(&stream);
    co_await conformance::write(&stream, "answer");
    co_await env.clock.sleep_for(std::chrono::seconds(3));
  });
  lab.run(lab.client, [](Env& env, Lab* in) -> Task<void> {
    Stream stream = co_await conformance::connect_or_throw(env, in->at_server());
    co_await conformance::write(&stream, "ask");
    co_await conformance::read(&stream);
    co_await env.clock.sleep_until(at(std::chrono::seconds(1)));
    co_await conformance::write(&stream, "first");
    co_await env.clock.sleep_for(milliseconds(20));
    co_await conformance::write(&stream, "second");
    co_await env.clock.sleep_for(std::chrono::seconds(1));
  });
  lab.run_for(std::chrono::seconds(2));
  CHECK(answers.last == at(std::chrono::seconds(1)));
}

}  // namespace
}  // namespace piccolo::test
