// The commands that list, count and remove a range of a sorted set.

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "commands/scores.hpp"
#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

enum class By : std::uint8_t { rank, score, name };

// One end of a range. Which members count depends on `By`.
struct Bound {
  std::int64_t rank = 0;
  double score = 0;  // by name: 0, or an infinity for `-` and `+`
  std::string_view name = {};
  bool is_excluded = false;
};

std::optional<Bound> parse_bound(By by, std::string_view text) {
  Bound bound;
  if (by == By::rank) return parse_integer(text, bound.rank) ? std::optional(bound) : std::nullopt;
  if (by == By::name && (text == "-" || text == "+")) {
    constexpr double infinity = std::numeric_limits<double>::infinity();
    return Bound{.score = text == "-" ? -infinity : infinity};
  }
  bound.is_excluded = text.starts_with('(');
  if (by == By::name) {
    if (!bound.is_excluded && !text.starts_with('[')) return std::nullopt;
    bound.name = text.substr(1);
    return bound;
  }
  text.remove_prefix(bound.is_excluded ? 1 : 0);
  const std::optional<double> score = text.empty() ? 0 : parse_score(text);
  if (!score) return std::nullopt;
  bound.score = *score;
  return bound;
}

struct Range {
  By by = By::rank;
  bool is_reversed = false;
  Bound low = {};
  Bound high = {};

  // The bounds are the arguments 2 and 3. Returns false after it has replied with an error.
  bool parse(const Call& call) {
    const bool high_first = is_reversed && by != By::rank;
    const std::optional<Bound> from = parse_bound(by, call.request[high_first ? 3 : 2]);
    const std::optional<Bound> to = parse_bound(by, call.request[high_first ? 2 : 3]);
    if (from && to) {
      low = *from;
      high = *to;
    } else if (by == By::rank) {
      call.replies.error(not_an_integer);
    } else {
      call.replies.error(by == By::score ? "ERR min or max is not a float"
                                         : "ERR min or max not valid string range item");
    }
    return from && to;
  }

  Ranks by_rank(std::int64_t size) const {
    const std::int64_t first = std::max<std::int64_t>(low.rank < 0 ? low.rank + size : low.rank, 0);
    const std::int64_t last = std::min(high.rank < 0 ? high.rank + size : high.rank, size - 1);
    if (first > last) return {};
    const auto begin = static_cast<std::size_t>(is_reversed ? size - 1 - last : first);
    return {begin, begin + static_cast<std::size_t>(last - first + 1)};
  }

  Ranks of(const Collection& set) const {
    if (by == By::rank) return by_rank(static_cast<std::int64_t>(set.size()));
    const auto compare = [this](const Element& member,
                                const Bound& bound) -> std::partial_ordering {
      if (by == By::score) return member.score <=> bound.score;
      if (bound.score != 0) return 0 <=> bound.score;
      return member.name <=> bound.name;
    };
    const std::size_t begin = set.first_rank(0, [&](const Element& member) {
      return low.is_excluded ? std::is_gt(compare(member, low))
                             : std::is_gteq(compare(member, low));
    });
    return {begin, set.first_rank(begin, [&](const Element& member) {
              return high.is_excluded ? std::is_gteq(compare(member, high))
                                      : std::is_gt(compare(member, high));
            })};
  }
};

struct Listing {
  bool is_reversed = false;
  bool with_scores = false;
  bool in_pairs = true;  // in RESP3
};

void list_members(const Call& call, std::span<Element> members, const Listing& how, Reply& to) {
  const bool in_pairs = how.with_scores && how.in_pairs && to.protocol() == 3;
  count_listing(call, members);
  const std::size_t begin = to.bytes().size();
  to.array(members.size() * (how.with_scores && !in_pairs ? 2 : 1));
  for (std::size_t index = 0; index < members.size(); ++index) {
    if (&to == &call.replies && call.refuse_long_reply(begin)) return;
    const Element& member = members[how.is_reversed ? members.size() - 1 - index : index];
    if (in_pairs) to.array(2);
    to.bulk(member.name);
    if (how.with_scores) to.real(member.score);
  }
}

struct RangeOptions {
  Range range;
  bool with_scores = false;
  std::int64_t offset = 0;
  std::int64_t count = -1;
};

// `is_general`: the command is ZRANGE. Returns the text of an error, or null.
const char* parse_range_options(const RequestParser& request, bool is_general, RangeOptions& into) {
  Range& range = into.range;
  for (std::size_t at = 4; at < request.size(); ++at) {
    const std::string_view option = request[at];
    if (is_word(option, "withscores")) {
      into.with_scores = true;
    } else if (is_word(option, "limit") && at + 2 < request.size()) {
      if (!parse_integer(request[at + 1], into.offset)) return not_an_integer;
      if (!parse_integer(request[at + 2], into.count)) return not_an_integer;
      at += 2;
    } else if (is_general && !range.is_reversed && is_word(option, "rev")) {
      range.is_reversed = true;
    } else if (is_general && range.by == By::rank &&
               (is_word(option, "bylex") || is_word(option, "byscore"))) {
      range.by = is_word(option, "bylex") ? By::name : By::score;
    } else {
      return syntax_error;
    }
  }
  if (into.count != -1 && range.by == By::rank) {
    return "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX";
  }
  if (into.with_scores && range.by == By::name) {
    return "ERR syntax error, WITHSCORES not supported in combination with BYLEX";
  }
  return nullptr;
}

// At most `count` members from the beginning, or from the end.
Ranks outermost(Ranks ranks, std::int64_t count, bool from_end) {
  const std::size_t size = std::min(ranks.size(), static_cast<std::size_t>(count));
  return from_end ? Ranks{ranks.end - size, ranks.end} : Ranks{ranks.begin, ranks.begin + size};
}

// key start stop [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]
template <By Kind, bool Reversed>
void run_zrange(Call& call) {
  RangeOptions options{{Kind, Reversed}};
  const char* const error =
      parse_range_options(call.request, Kind == By::rank && !Reversed, options);
  if (error != nullptr) return call.replies.error(error);
  if (!options.range.parse(call)) return;
  std::optional<Collection> set = open_sorted_set(call);
  if (!set) return;
  const bool is_reversed = options.range.is_reversed;
  Ranks ranks = options.range.of(*set);
  if (options.range.by != By::rank) {
    const auto size = static_cast<std::int64_t>(ranks.size());
    const std::int64_t skipped = options.offset < 0 ? size : std::min(options.offset, size);
    ranks = outermost(ranks, size - skipped, !is_reversed);
    ranks = outermost(ranks, options.count < 0 ? size : options.count, is_reversed);
  }
  if (options.with_scores) call.content.add_work(Content::work_per_key * ranks.size());
  list_members(call, set->load(ranks), {is_reversed, options.with_scores}, call.replies);
}

template <By Kind>
void run_zcount(Call& call) {
  Range range{Kind};
  if (!range.parse(call)) return;
  if (auto set = open_sorted_set(call))
    call.replies.integer(static_cast<std::int64_t>(range.of(*set).size()));
}

bool erase_members(Collection& set, Ranks ranks, std::string_view event) {
  set.erase(ranks);
  return ranks.size() == 0 || set.save(event);
}

template <By Kind>
void run_zremrange(Call& call) {
  constexpr std::array events{"zremrangebyrank", "zremrangebyscore", "zremrangebylex"};
  Range range{Kind};
  if (!range.parse(call)) return;
  std::optional<Collection> set = open_sorted_set(call);
  if (!set) return;
  const Ranks ranks = range.of(*set);
  if (erase_members(*set, ranks, events[std::to_underlying(Kind)])) {
    call.replies.integer(static_cast<std::int64_t>(ranks.size()));
  }
}

// key [count]
template <bool Highest>
void run_zpop(Call& call) {
  const RequestParser& request = call.request;
  if (request.size() > 3) return call.replies.error(syntax_error);
  std::int64_t count = 1;
  if (request.size() == 3 && (!parse_integer(request[2], count) || count < 0)) {
    return call.replies.error("ERR value is out of range, must be positive");
  }
  std::optional<Collection> set = open_sorted_set(call);
  if (!set) return;
  const Ranks ranks = outermost({0, set->size()}, count, Highest);
  call.content.add_work(Content::work_per_key * ranks.size());
  std::string text;
  Reply popped(text, call.replies.protocol());
  list_members(call, set->load(ranks), {Highest, true, request.size() == 3}, popped);
  if (erase_members(*set, ranks, Highest ? "zpopmax" : "zpopmin")) call.replies.encoded(text);
}

}  // namespace

std::span<const Command> sorted_set_range_commands() noexcept {
  static constexpr std::array rows{
      collection_row("zcount", 4, Access::read, run_zcount<By::score>),
      collection_row("zlexcount", 4, Access::read, run_zcount<By::name>),
      collection_row("zpopmax", -2, Access::write, run_zpop<true>),
      collection_row("zpopmin", -2, Access::write, run_zpop<false>),
      collection_row("zrange", -4, Access::read, run_zrange<By::rank, false>),
      collection_row("zrangebylex", -4, Access::read, run_zrange<By::name, false>),
      collection_row("zrangebyscore", -4, Access::read, run_zrange<By::score, false>),
      collection_row("zremrangebylex", 4, Access::write, run_zremrange<By::name>),
      collection_row("zremrangebyrank", 4, Access::write, run_zremrange<By::rank>),
      collection_row("zremrangebyscore", 4, Access::write, run_zremrange<By::score>),
      collection_row("zrevrange", -4, Access::read, run_zrange<By::rank, true>),
      collection_row("zrevrangebylex", -4, Access::read, run_zrange<By::name, true>),
      collection_row("zrevrangebyscore", -4, Access::read, run_zrange<By::score, true>),
  };
  return rows;
}

}  // namespace piccolo::store
