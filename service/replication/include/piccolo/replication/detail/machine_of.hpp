#pragma once

// Implements `AnyMachine` for the user's struct, and explains at compile time what the struct
// lacks.

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include "piccolo/replication/detail/any_machine.hpp"
#include "piccolo/replication/detail/from_words.hpp"
#include "piccolo/replication/detail/makeup.hpp"
#include "piccolo/replication/detail/near_misses.hpp"
#include "piccolo/replication/detail/optional_members.hpp"
#include "piccolo/rpc/codec.hpp"
#include "piccolo/rpc/detail/shape_of.hpp"
#include "piccolo/rpc/options.hpp"

namespace piccolo::replication::detail {

template <class Reply, class Call>
std::string encoded_reply(const Call& call) {
  static_assert(std::is_void_v<Reply> ? std::is_void_v<decltype(call())>
                                      : std::is_convertible_v<decltype(call()), Reply>,
                "`apply` and `query` must return the request's `Reply`, and cannot be coroutines");
  if constexpr (std::is_void_v<Reply>) {
    call();
    return {};
  } else {
    Reply reply = call();
    try {
      // NOLINTNEXTLINE(performance-move-const-arg): a user's codec may take it by value
      return rpc::Codec<Reply>::encode(std::move(reply));
    } catch (const rpc::detail::TooDeep&) {
      return "\xff";  // no client can decode it, so this fails one request instead of the group
    }
  }
}

template <class M, class C>
concept TakesContext = requires(M& machine, C command, const Context& context) {
  machine.apply(std::move(command), context);
};

template <class M, class C>
std::optional<std::string> apply_to(M& machine, std::string_view body, const Context& context) {
  Result<C> command = rpc::Codec<C>::decode(body);
  if (!command) return std::nullopt;
  if constexpr (TakesContext<M, C>) {
    return encoded_reply<typename C::Reply>(
        [&] { return machine.apply(*std::move(command), context); });
  } else if constexpr (requires { machine.apply(*std::move(command)); }) {
    return encoded_reply<typename C::Reply>([&] { return machine.apply(*std::move(command)); });
  } else {
    static_assert(sizeof(C) == 0,
                  "each of `Commands` needs a function `Reply apply(const Command&)` in the state "
                  "machine; it may take a `const replication::Context&` too");
    return std::nullopt;
  }
}

template <class M, class Q>
std::optional<std::string> query_of(const M& machine, std::string_view body,
                                    [[maybe_unused]] const Context& context) {
  const Result<Q> query = rpc::Codec<Q>::decode(body);
  if (!query) return std::nullopt;
  if constexpr (requires { machine.query(*query); }) {
    return encoded_reply<typename Q::Reply>([&] { return machine.query(*query); });
  } else if constexpr (requires { machine.query(*query, context); }) {
    return encoded_reply<typename Q::Reply>([&] { return machine.query(*query, context); });
  } else {
    static_assert(sizeof(Q) == 0,
                  "each of `Queries` needs a function `Reply query(const Query&) const` in the "
                  "state machine; it may take a `const replication::Context&` too");
    return std::nullopt;
  }
}

template <class M, class Q>
std::function<bool()> condition_for([[maybe_unused]] const M& machine,
                                    [[maybe_unused]] std::string_view body) {
  if constexpr (!IsWatch<Q>) {
    return nullptr;
  } else if constexpr (HasCondition<M, Q>) {
    return [&machine, query = std::make_shared<const Q>(rpc::Codec<Q>::decode(body).value())] {
      return machine.can_answer(*query);
    };
  } else {
    static_assert(
        HasCondition<M, Q>,
        "a watch needs a function `bool can_answer(const Query&) const` in the state machine");
    return nullptr;
  }
}

// The decoder skips the fields that it does not know, which makes the request shorter.
template <class R>
Fit fit_of(std::string_view body) {
  const Result<R> request = rpc::Codec<R>::decode(body);
  if (!request) return Fit::invalid;
  // `apply` may store the request deeper in a slice, or return it in a reply.
  if constexpr (makeup_of<R>().is_deep) {
    try {
      std::string unused;
      rpc::detail::put(unused, *request, rpc::detail::nesting_max / 2);
    } catch (const rpc::detail::TooDeep&) {
      return Fit::invalid;
    }
  }
  const std::size_t size = rpc::Codec<R>::encode(*request).size();
  if (size < body.size()) return Fit::has_unknown_fields;
  const bool may_be_older = since_of<R>() > 1 && !detail::shows_all_structs(*request);
  return size > body.size() || may_be_older ? Fit::lacks_fields : Fit::complete;
}

template <class M, class R, bool IsQuery>
RequestType request_type() {
  static_assert(rpc::detail::check_request<R>());
  static_assert(since_of<R>() >= 1 && since_of<R>() <= version_of<M>(),
                "the `since` of a request must be from 1 to the `version` of its state machine");
  static_assert(!makeup_of<R>().has_hash_table && !makeup_of<typename R::Reply>().has_hash_table,
                "the order of an unordered container differs between members: use std::map or "
                "std::set in requests and replies");
  RequestType type{R::name,
                   IsQuery,
                   since_of<R>(),
                   &fit_of<R>,
                   rpc::detail::shape_of<R>(),
                   rpc::detail::shape_of<typename R::Reply>(),
                   &from_words<R>};
  static_assert(IsQuery || !IsWatch<R>, "only a query can be a watch, so list it in `Queries`");
  type.is_watch = IsWatch<R>;
  if constexpr (IsWatch<R>) type.may_miss = R::watch.may_miss;
  if constexpr (!IsQuery) type.takes_context = TakesContext<M, R>;
  return type;
}

template <class M, class Commands = typename M::Commands, class Queries = typename M::Queries>
class MachineOf;

template <class M, class... Commands, class... Queries>
class MachineOf<M, std::tuple<Commands...>, std::tuple<Queries...>> final : public AnyMachine {
 public:
  static MachineType type() {
    constexpr std::string_view name = M::name;
    static_assert(!name.empty() && name.size() <= 64,
                  "the name of a state machine must have 1 to 64 bytes");
    static_assert(version_of<M>() >= 1, "the first `version` of a state machine is 1");
    static_assert(rpc::detail::HasFields<M> || HasSlices<M>,
                  "a state machine needs `auto fields() { return std::tie(a, b); }` with all its "
                  "members, or `snapshot() const` and `restore(std::string_view)`");
    static_assert(HasSlices<M> || !makeup_of<M>().has_hash_table,
                  "the order of an unordered container differs between members: use std::map or "
                  "std::set in a state machine");
    static_assert(has_distinct_names(), "each command and query needs a `name` of its own");
    detail::refuse_near_misses<M>(std::type_identity<std::tuple<Commands...>>(),
                                  std::type_identity<std::tuple<Queries...>>());
    MachineType type{name,
                     version_of<M>(),
                     HasSlices<M> ? 1U : 0U,
                     false,
                     {request_type<M, Commands, false>()..., request_type<M, Queries, true>()...},
                     [] { return std::make_shared<MachineOf>(); }};
    if constexpr (requires { M::sliced_since; }) {
      static_assert(
          rpc::detail::HasFields<M> && HasSlices<M>,
          "with `sliced_since`, a state machine needs `fields()` for earlier versions, and "
          "`snapshot` and `restore` for later ones");
      type.sliced_since = M::sliced_since;
    }
    if constexpr (requires { M::applies_during_snapshot; })
      type.applies_during_snapshot = M::applies_during_snapshot;
    if constexpr (HasTimers<M>) {
      static_assert(HasTimerFunctions<M>,
                    "with `timers`, a state machine needs `std::optional<Duration> next_timer() "
                    "const` and `void on_timer(const replication::Context&)`");
      static_assert(M::timers.since >= 1 && M::timers.since <= version_of<M>(),
                    "the `since` of the timers must be from 1 to the state machine's `version`");
      type.timers_since = M::timers.since;
    }
    return type;
  }

  const M& state() const noexcept { return state_; }

  std::optional<std::string> apply(std::size_t request, std::string_view body,
                                   const Context& context) override {
    using Function = std::optional<std::string> (*)(M&, std::string_view, const Context&);
    constexpr std::array<Function, sizeof...(Commands)> functions{&apply_to<M, Commands>...};
    return functions.at(request)(state_, body, context);
  }
  std::optional<std::string> query(std::size_t request, std::string_view body,
                                   const Context& context) const override {
    using Function = std::optional<std::string> (*)(const M&, std::string_view, const Context&);
    constexpr std::array<Function, sizeof...(Queries)> functions{&query_of<M, Queries>...};
    return functions.at(request - sizeof...(Commands))(state_, body, context);
  }
  std::function<bool()> condition_of(std::size_t request, std::string_view body) const override {
    using Function = std::function<bool()> (*)(const M&, std::string_view);
    constexpr std::array<Function, sizeof...(Queries)> functions{&condition_for<M, Queries>...};
    return functions.at(request - sizeof...(Commands))(state_, body);
  }
  std::optional<Duration> next_timer() const override {
    if constexpr (RunsTimers<M>) return state_.next_timer();
    return std::nullopt;
  }
  void on_timer([[maybe_unused]] const Context& context) override {
    if constexpr (RunsTimers<M>) state_.on_timer(context);
  }
  void upgrade([[maybe_unused]] std::uint32_t version) override {
    if constexpr (HasUpgrade<M>) state_.upgrade(version);
  }

  Slices snapshot([[maybe_unused]] bool is_sliced) const override {
    if constexpr (HasSlices<M>) {
      using Cursor = decltype(state_.snapshot());
      if (is_sliced)
        return [cursor = std::make_shared<Cursor>(state_.snapshot())] { return (*cursor)(); };
    }
    std::string whole;
    if constexpr (rpc::detail::HasFields<M>) {
      at_any_depth([&](unsigned depth) {
        whole.clear();
        rpc::detail::put(whole, state_, depth);
        return true;
      });
    }
    return [bytes = std::move(whole)]() mutable { return std::exchange(bytes, {}); };
  }
  bool restore([[maybe_unused]] std::string_view slice, bool is_sliced) override {
    if constexpr (HasSlices<M>) {
      if (is_sliced) state_.restore(slice);
    }
    if constexpr (rpc::detail::HasFields<M>) {
      const auto read = [&](unsigned depth) {
        rpc::detail::CborReader reader(slice);
        return rpc::detail::get(reader, state_, depth) && reader.is_at_end();
      };
      if (!is_sliced) return at_any_depth(read);
    }
    return is_sliced && HasSlices<M>;
  }

 private:
  // Mapping a large stack takes longer than encoding a small state. So a recursive state only gets
  // one after `attempt` has failed within the usual limit on nesting.
  template <class Attempt>
  static bool at_any_depth(const Attempt& attempt) {
    if constexpr (makeup_of<M>().is_deep) {
      bool is_done = false;
      try {
        is_done = attempt(0);
      } catch (const rpc::detail::TooDeep&) {
        is_done = false;
      }
      if (!is_done) call_on_large_stack([&] { is_done = attempt(rpc::detail::unlimited_depth); });
      return is_done;
    } else {
      return attempt(rpc::detail::unlimited_depth);
    }
  }
  static consteval bool has_distinct_names() {
    std::array<std::string_view, sizeof...(Commands) + sizeof...(Queries)> names{Commands::name...,
                                                                                 Queries::name...};
    std::ranges::sort(names);
    return std::ranges::adjacent_find(names) == names.end();
  }

  M state_{};
};

}  // namespace piccolo::replication::detail
