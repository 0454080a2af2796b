// Unusual state machines: deep ones, ones with views, and ones with misleading names.

#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "lab.hpp"

namespace piccolo::tally {
namespace {

using replication::detail::Fit;
using replication::detail::fit_of;

struct Link {
  Link() = default;
  Link(Link&&) = default;
  Link& operator=(Link&&) = default;
  ~Link() {
    while (next) next = std::move(next->next);
  }
  void lengthen(std::size_t links) {
    for (; links > 0; --links) next = std::make_unique<Link>(std::move(*this));
  }

  std::unique_ptr<Link> next;
  auto fields() { return std::tie(next); }
};

// Clang only allows so many steps for the search through its parts.
struct Branch {
  std::string value;
  std::map<std::string, Branch> children;
  auto fields() { return std::tie(value, children); }
};
static_assert(replication::detail::makeup_of<Branch>().is_deep);

struct Lengthen {
  static constexpr std::string_view name = "Lengthen";
  using Reply = std::size_t;  // the new length
  std::size_t links = 0;
  auto fields() { return std::tie(links); }
};

struct Forge {
  static constexpr std::string_view name = "Forge";
  using Reply = Link;
  std::size_t links = 0;
  auto fields() { return std::tie(links); }
};

struct Chain {
  static constexpr std::string_view name = "Tally";
  using Commands = std::tuple<Lengthen, Forge>;
  using Queries = std::tuple<>;

  Link first;
  auto fields() { return std::tie(first); }

  std::size_t apply(const Lengthen& command) {
    first.lengthen(command.links);
    std::size_t length = 0;
    for (const Link* link = first.next.get(); link != nullptr; link = link->next.get()) ++length;
    return length;
  }
  static Link apply(const Forge& command) {
    Link reply;
    reply.lengthen(command.links);
    return reply;
  }
};

// Records where the stack was when it was last encoded or decoded.
struct Shrub {
  static constexpr std::string_view name = "Shrub";
  using Commands = std::tuple<>;
  using Queries = std::tuple<>;

  Branch root;
  std::intptr_t frame = 0;
  auto fields() {
    frame = reinterpret_cast<std::intptr_t>(__builtin_frame_address(0));
    return std::tie(root);
  }
};

TEST_CASE("a recursive state that is not deep needs no stack of its own") {
  const auto here = reinterpret_cast<std::intptr_t>(__builtin_frame_address(0));
  replication::detail::MachineOf<Shrub> machine;
  const std::string slice = machine.snapshot(false)();
  CHECK(std::abs(machine.state().frame - here) < 100'000);
  CHECK(machine.restore(slice, false));
  CHECK(std::abs(machine.state().frame - here) < 100'000);
}

TEST_CASE("a state that is nested 20,000 deep is compared, saved, sent and loaded") {
  Lab lab(3);
  for (Lab::Node& node : lab.nodes) node.options.log_bytes = 256;
  lab.start_all<Chain>();
  CHECK(lab.send(Lengthen{20'000}) == "20000");
  lab.wipe(2);
  for (int round = 0; round < 5; ++round) lab.send(Lengthen{1});
  lab.pass(2s);
  lab.start_all<Chain>();
  lab.pass(5s);
  for (const ProcessId node : {0U, 1U, 2U}) {
    CHECK(lab.status(node).problem == "");
    CHECK(lab.status(node).snapshot_bytes > 40'000);
    CHECK(!lab.status(node).has_diverged);
  }
  REQUIRE(Caller<Chain>(lab).let_lead(2));
  CHECK(lab.send(Lengthen{1}) == "20006");
}

TEST_CASE("a reply that is too deep fails its request, but not the group") {
  Lab lab(1);
  lab.start<Chain>(0);
  Caller<Chain> caller(lab);
  const auto& shallow = caller.begin(caller.client().propose(Forge{10}, 1s));
  const auto& deep = caller.begin(caller.client().propose(Forge{1000}, 1s));
  lab.pass(2s);
  CHECK(words(shallow.result).starts_with("[[["));
  CHECK(words(deep.result) == words(Error::bad_reply));
  CHECK(words(caller.propose(Lengthen{1})) == "1");
}

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces `apply`
// Its view is a copy, and has so many large slices that hashing it takes many turns.
struct Viewed : Tally {
  static constexpr bool applies_during_snapshot = true;
  static inline int applied_during_views = 0;
  std::shared_ptr<int> viewers = std::make_shared<int>();

  std::int64_t apply(const Add& add) {
    if (viewers.use_count() > 1) ++applied_during_views;
    return Tally::apply(add);
  }
  auto snapshot() const {
    return [view = counts, viewer = viewers, left = 4]() mutable {
      if (--left > 0) return std::string(std::size_t{1} << 20U, ' ');
      return left == 0 ? rpc::Codec<decltype(view)>::encode(view) : std::string();
    };
  }
  void restore(std::string_view slice) {
    if (slice.front() != ' ') counts = rpc::Codec<decltype(counts)>::decode(slice).value();
  }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

// Hashing takes almost no virtual time, so only a member that catches up has commands waiting.
TEST_CASE("commands go on while the view of a state is compared") {
  Lab lab(3);
  lab.start_all<Viewed>();
  lab.stop(2);
  for (int count = 1; count <= 8; ++count) {
    CHECK(lab.send(Add{"a", 1}) == std::to_string(count));
    lab.pass(500ms);
  }
  Viewed::applied_during_views = 0;
  lab.start<Viewed>(2);
  CHECK(Viewed::applied_during_views > 0);
  CHECK(lab.status(2).snapshot_bytes == 0);
  CHECK(lab.send(Add{"a", 1}) == "9");
  lab.pass(15s);
  CHECK(lab.status(2).commands == 9);
  for (const Lab::Node& node : lab.nodes) CHECK(!node.log.text.contains("diverged"));
}

// ---- the names of optional members; misuse_test.py has the near misses ----

class PrivateVersion : public Tally {
  [[maybe_unused]] int version = 2;  // NOLINT(readability-identifier-naming): the tested name
};
struct EnumVersion : Tally {
  enum : std::uint8_t { version = 2 };
};
// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): they have more fields
struct SinceAsData : Get {
  std::uint64_t since = 2;
  auto fields() { return std::tie(key, since); }
};
struct NamesAsData : Tally {
  using Queries = std::tuple<SinceAsData>;
  int version = 2;
  bool upgrade = false;
  std::string snapshot;
  auto fields() { return std::tie(counts, version, upgrade, snapshot); }
};
struct ForgottenStatic : Tally {
  int total = 0;
  int version = 2;
  auto fields() { return std::tie(counts, total); }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

TEST_CASE("ordinary data may have the name of an optional member") {
  using replication::detail::MachineOf;
  const replication::detail::MachineType type = MachineOf<NamesAsData>::type();
  CHECK(type.version == 1);
  CHECK(type.sliced_since == 0);
  CHECK(type.requests.back().since == 1);
  CHECK(MachineOf<PrivateVersion>::type().version == 1);
  CHECK(MachineOf<EnumVersion>::type().version == 2);
}

TEST_CASE("a `version` is no data just because `fields()` ties another member of its type") {
  CHECK(replication::detail::is_data<NamesAsData>(&NamesAsData::version));
  CHECK(!replication::detail::is_data<ForgottenStatic>(&ForgottenStatic::version));
}

// ---- commands of an earlier version ----

// Version 2 has appended a field to the items of its list.
struct AddAll {
  static constexpr int since = 2;
  std::vector<std::tuple<std::string, int>> items;
  auto fields() { return std::tie(items); }
};

TEST_CASE("an empty list does not make an old command look like a new one") {
  using OldAddAll = rpc::Codec<std::tuple<std::vector<std::tuple<std::string>>>>;
  const std::vector<std::tuple<std::string>> one{std::tuple<std::string>("a")};
  CHECK(fit_of<AddAll>(OldAddAll::encode({})) == Fit::lacks_fields);
  CHECK(fit_of<AddAll>(OldAddAll::encode({one})) == Fit::lacks_fields);
  CHECK(fit_of<AddAll>(rpc::Codec<AddAll>::encode({{{"a", 1}}})) == Fit::complete);
  CHECK(fit_of<Clear>(rpc::Codec<Clear>::encode({""})) == Fit::complete);
}

}  // namespace
}  // namespace piccolo::tally
