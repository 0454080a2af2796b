// The commands that add, find and combine the members of sorted sets.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "commands/scores.hpp"
#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

struct AddOptions {
  bool nx = false;
  bool xx = false;
  bool gt = false;
  bool lt = false;
  bool ch = false;
  bool incr = false;
  std::size_t first_pair = 2;
};

// Returns the text of an error, or null.
const char* parse_add_options(const RequestParser& request, AddOptions& options) {
  using Flag = std::pair<std::string_view, bool*>;
  const std::array<Flag, 6> flags{{{"nx", &options.nx},
                                   {"xx", &options.xx},
                                   {"gt", &options.gt},
                                   {"lt", &options.lt},
                                   {"ch", &options.ch},
                                   {"incr", &options.incr}}};
  for (std::size_t& at = options.first_pair; at < request.size(); ++at) {
    const auto* const flag = std::ranges::find_if(
        flags, [&](const Flag& each) { return is_word(request[at], each.first); });
    if (flag == flags.end()) break;
    *flag->second = true;
  }
  const std::size_t rest = request.size() - options.first_pair;
  if (rest == 0 || rest % 2 == 1) return syntax_error;
  if (options.nx && options.xx) return "ERR XX and NX options at the same time are not compatible";
  if (int{options.gt} + int{options.lt} + int{options.nx} > 1) {
    return "ERR GT, LT, and/or NX options at the same time are not compatible";
  }
  if (options.incr && rest > 2) return "ERR INCR option supports a single increment-element pair";
  for (std::size_t at = options.first_pair; at < request.size(); at += 2) {
    if (!parse_score(request[at])) return "ERR value is not a valid float";
  }
  return nullptr;
}

// ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member..., and ZINCRBY key increment member
template <bool Increments>
void run_zadd(Call& call) {
  const RequestParser& request = call.request;
  AddOptions options{.incr = Increments};
  if (const char* const error = parse_add_options(request, options))
    return call.replies.error(error);
  std::optional<Collection> set = open_sorted_set(call);
  if (!set) return;
  std::int64_t added = 0;
  std::int64_t updated = 0;
  std::optional<double> result;
  for (std::size_t at = options.first_pair; at < request.size(); at += 2) {
    double score = parse_score(request[at]).value_or(0);
    Element* const member = set->find(request[at + 1]);
    if (member == nullptr ? options.xx : options.nx) continue;
    if (member == nullptr) {
      set->add({.name = request[at + 1], .score = score});
      ++added;
    } else {
      if (options.incr) score += member->score;
      if (is_nan(score)) return call.replies.error("ERR resulting score is not a number (NaN)");
      if ((options.gt && score <= member->score) || (options.lt && score >= member->score))
        continue;
      if (score != member->score) {
        member->score = score;
        ++updated;
      }
    }
    result = score;
  }
  if (added + updated > 0 && !set->save(options.incr ? "zincr" : "zadd")) return;
  if (!options.incr) return call.replies.integer(added + (options.ch ? updated : 0));
  if (!result) return call.replies.null();
  call.replies.real(*result);
}

void run_zrem(Call& call) {
  if (std::optional<Collection> set = open_sorted_set(call)) erase_named(call, *set, "zrem");
}

void run_zcard(Call& call) {
  if (auto set = open_sorted_set(call))
    call.replies.integer(static_cast<std::int64_t>(set->size()));
}

template <bool Several>
void run_zscore(Call& call) {
  std::optional<Collection> set = open_sorted_set(call);
  if (!set) return;
  if (Several) call.replies.array(call.request.size() - 2);
  for (std::size_t index = 2; index < call.request.size(); ++index) {
    if (const Element* const member = set->find(call.request[index])) {
      call.replies.real(member->score);
    } else {
      call.replies.null();
    }
  }
}

template <bool Reversed>
void run_zrank(Call& call) {
  std::optional<Collection> set = open_sorted_set(call);
  if (!set) return;
  const Element* const member = set->find(call.request[2]);
  if (member == nullptr) return call.replies.null();
  const std::size_t rank = set->rank_of(*member);
  call.replies.integer(static_cast<std::int64_t>(Reversed ? set->size() - 1 - rank : rank));
}

void run_zscan(Call& call) { scan_collection(call, ValueType::sorted_set); }

// ---- ZINTERSTORE and ZUNIONSTORE ----

// With the limit on the size of each, this bounds the time of a command.
constexpr std::int64_t combined_sets_max = 16;

enum class Aggregate : std::uint8_t { sum, min, max };

struct Combination {
  std::vector<double> weights;  // one for each input
  Aggregate aggregate = Aggregate::sum;
};

// From the argument `at` on. Returns the text of an error, or null.
const char* parse_combining(const RequestParser& request, std::size_t at, Combination& into) {
  while (at < request.size()) {
    const std::string_view option = request[at++];
    if (is_word(option, "weights") && request.size() - at >= into.weights.size()) {
      for (double& weight : into.weights) {
        const std::optional<double> given = parse_score(request[at++]);
        if (!given) return "ERR weight value is not a float";
        weight = *given;
      }
    } else if (is_word(option, "aggregate") && at < request.size()) {
      const std::string_view how = request[at++];
      if (!is_word(how, "sum") && !is_word(how, "min") && !is_word(how, "max")) return syntax_error;
      into.aggregate = is_word(how, "min") ? Aggregate::min : Aggregate::max;
      if (is_word(how, "sum")) into.aggregate = Aggregate::sum;
    } else {
      return syntax_error;
    }
  }
  return nullptr;
}

// destination count key... [WEIGHTS weight...] [AGGREGATE SUM | MIN | MAX]. Returns nothing after
// it has replied with an error.
std::optional<Combination> parse_combination(const Call& call, std::string_view command) {
  const auto refuse = [&call](std::string_view error) {
    call.replies.error(error);
    return std::nullopt;
  };
  std::int64_t count = 0;
  if (!call.integer_at(2, count)) return std::nullopt;
  if (count < 1)
    return refuse(fmt::format("ERR at least 1 input key is needed for '{}' command", command));
  const std::size_t end = 3 + static_cast<std::size_t>(count);
  if (end > call.request.size()) return refuse(syntax_error);
  if (count > combined_sets_max) {
    call.refuse(fmt::format("ERR '{}' takes at most {} input keys", command, combined_sets_max));
    return std::nullopt;
  }
  Combination combination;
  for (std::size_t index = 3; index < end; ++index) {
    const Entry* const input = call.content.find_entry(call.request[index]);
    if (!call.check_type(input, ValueType::sorted_set)) return std::nullopt;
    combination.weights.push_back(1);
  }
  if (const char* const error = parse_combining(call.request, end, combination))
    return refuse(error);
  return combination;
}

double zero_if_nan(double number) noexcept { return is_nan(number) ? 0 : number; }

double aggregated(Aggregate how, double one, double other) noexcept {
  if (how == Aggregate::sum) return zero_if_nan(one + other);
  return how == Aggregate::min ? std::min(one, other) : std::max(one, other);
}

template <bool Intersects>
void run_zstore(Call& call) {
  constexpr std::string_view command = Intersects ? "zinterstore" : "zunionstore";
  std::optional<Combination> inputs = parse_combination(call, command);
  if (!inputs) return;
  Collection result(call, call.request[1], ValueType::sorted_set);
  for (std::size_t index = 0; index < inputs->weights.size(); ++index) {
    Collection set = Collection::open(call, call.request[3 + index], ValueType::sorted_set).value();
    call.content.add_work(Content::work_per_key * set.size());
    if (call.content.counters().version >= 4) call.content.add_work(set.stored_bytes());
    for (const Element& member : set.load_all()) {
      const double score = zero_if_nan(member.score * inputs->weights[index]);
      if (Element* const known = result.find(member.name)) {
        known->score = aggregated(inputs->aggregate, known->score, score);
      } else if (!Intersects || index == 0) {
        result.add({.name = member.name, .score = score});
      }
      if (result.size() > collection_elements_max) break;  // `save` refuses it
    }
    if (Intersects && index > 0) {
      for (Element& known : result.load_all()) known.is_erased |= set.find(known.name) == nullptr;
    }
  }
  const auto size = std::ranges::count(result.load_all(), false, &Element::is_erased);
  if (result.save(size == 0 ? "" : command)) call.replies.integer(size);
}

}  // namespace

std::span<const Command> sorted_set_commands() noexcept {
  using command_flag::can_grow;
  static constexpr std::array rows{
      collection_row("zadd", -4, Access::write, run_zadd<false>, can_grow),
      collection_row("zcard", 2, Access::read, run_zcard),
      collection_row("zincrby", 4, Access::write, run_zadd<true>, can_grow),
      collection_row("zinterstore", -4, Access::write, run_zstore<true>, can_grow),
      collection_row("zmscore", -3, Access::read, run_zscore<true>),
      collection_row("zrank", 3, Access::read, run_zrank<false>),
      collection_row("zrem", -3, Access::write, run_zrem),
      collection_row("zrevrank", 3, Access::read, run_zrank<true>),
      collection_row("zscan", -3, Access::read, run_zscan),
      collection_row("zscore", 3, Access::read, run_zscore<false>),
      collection_row("zunionstore", -4, Access::write, run_zstore<false>, can_grow),
  };
  return rows;
}

}  // namespace piccolo::store
