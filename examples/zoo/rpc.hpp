#pragma once

// Minimal remote calls: one stream per call, with one message in each direction. A call that fails
// may have been executed, or may still be executed later, because the request may be under way.

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "piccolo/testing.hpp"

namespace piccolo::zoo {

// Client and server agree on the meaning of the words.
struct Message {
  Message() noexcept = default;
  explicit Message(std::uint64_t of) noexcept : kind(of) {}
  Message(std::uint64_t of, std::uint64_t first, std::uint64_t second = 0,
          std::uint64_t third = 0) noexcept
      : kind(of), words{first, second, third} {}

  std::uint64_t kind = 0;
  std::array<std::uint64_t, 5> words{};
};

// Connects, sends the request, and waits for the answer. `patience` is the time limit for all of
// it. Fails with the error of the network, or with `end_of_stream` if the server sent no answer.
Task<Result<Message>> call(Env& env, Endpoint server, Duration patience, Message request);

// Answers one request. No answer closes the stream.
using Service = std::function<Task<std::optional<Message>>(Message)>;

// Serves calls until it is canceled, whatever happens on the network. If it cannot listen, it tries
// again later.
Task<void> serve(Env& env, Endpoint at, Service service);

// Shows messages as text. `formats` has a literal for each kind, whose `{}` get the words.
void describe_calls(sim::Simulation& sim, std::vector<std::string_view> formats);

}  // namespace piccolo::zoo
