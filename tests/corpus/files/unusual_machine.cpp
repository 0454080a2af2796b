// A state machine of 0.6.0 with members that the library's newer checks must leave alone.
#include <memory>
#include <optional>
#include <piccolo/replication.hpp>
#include <set>
#include <string>

struct Owned {
  std::unique_ptr<std::string> text;
};

// It takes a reply that cannot be copied, by value.
template <>
struct piccolo::rpc::Codec<Owned> {
  static std::string encode(Owned reply) { return std::move(*reply.text); }
  static Result<Owned> decode(std::string_view bytes) {
    return Owned{std::make_unique<std::string>(bytes)};
  }
};

struct Take {
  static constexpr std::string_view name = "Take";
  using Reply = Owned;
  auto fields() { return std::tie(); }
};

struct Service {
  virtual ~Service() = default;
};

struct Alarms : Service {
  static constexpr std::string_view name = "Alarms";
  using Commands = std::tuple<Take>;
  using Queries = std::tuple<>;
  ~Alarms() final = default;

  std::set<int> ids;
  auto fields() { return std::tie(ids); }
  Owned apply(const Take&) { return {std::make_unique<std::string>("taken")}; }

  // These have names that 0.7.0 gives a meaning, and their bodies do not compile with its types.
  std::optional<piccolo::Duration> next_timer() const { return std::nullopt; }
  auto on_timer(const auto& id) { return ids.erase(id); }
  auto can_answer(const auto& question) const { return ids.contains(question.id); }
};

int main(int argc, char** argv) { return piccolo::replication::run_main<Alarms>(argc, argv); }
