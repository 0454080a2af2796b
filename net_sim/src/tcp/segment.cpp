#include "tcp/segment.hpp"

#include "tcp/tcp_end.hpp"
#include "world_impl.hpp"

namespace piccolo {

void Segment::fire() noexcept {
  if (!link->arrives(*this)) return;
  if (connection->severed) [[unlikely]] {
    connection->end(to == Role::client ? Role::server : Role::client).answer_severed(*this);
  } else {
    connection->end(to).arrive(*this);
  }
  recycle();
}

void Segment::recycle() noexcept { connection->world.recycle(*this); }

Packet& Segment::duplicate() {
  Segment& copy = connection->world.new_segment(*connection);
  copy.subject = subject;
  copy.sequence = sequence;
  copy.length = length;
  copy.wire_bytes = wire_bytes;
  copy.tag = tag;
  copy.acknowledged = acknowledged;
  copy.limit = limit;
  copy.sent = sent;
  copy.echo = echo;
  copy.selective = selective;
  copy.selective_count = selective_count;
  copy.flags = flags;
  copy.to = to;
  copy.will_read(&connection->end(to));
  return copy;
}

}  // namespace piccolo
