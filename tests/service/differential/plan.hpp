#pragma once

// A small concurrent program, as data: a few tasks, each of which is a list of expressions. The
// leaves of an expression are single calls, and its inner nodes cancel or combine them.

#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::differential {

// What a leaf uses. Those up to `bridge` carry values, which must never be lost.
enum class Subject : std::uint8_t {
  mailbox,
  inbox,
  bytes,
  pairs,  // of bytes, which are written one by one and read with `read_exactly`
  lines,
  datagrams,
  connections,
  tls,
  rpc_stream,
  bridge,
  mutex,
  semaphore,
  condition,
  file,
  job,
  lookup,
  rpc_call,
  asio_timer,
  clock,
};
inline constexpr int subject_count = static_cast<int>(Subject::clock) + 1;
constexpr bool carries_values(Subject subject) { return subject <= Subject::bridge; }

enum class Form : std::uint8_t {
  give,  // the leaves: send, write, connect or notify
  take,  // receive, read, accept, lock or wait
  timeout,
  plain_timeout,  // around a task that returns no `Result`
  grace,
  plain_grace,
  race,
  joined,    // runs in a scope
  canceled,  // runs in a scope that is canceled after a while
  sequence,
};

struct Expression {
  Form form = Form::take;
  Subject subject = Subject::clock;  // of a leaf
  std::vector<Expression> parts = {};
};

struct Plan {
  std::vector<std::vector<Expression>> tasks;
  std::uint64_t seed = 0;

  bool uses(Subject subject) const;
};

// Without its parts: "mailbox.take" or "race".
std::string name_of(const Expression& expression);
std::string_view name_of(Subject subject);
std::ostream& operator<<(std::ostream& out, const Plan& plan);

}  // namespace piccolo::differential
