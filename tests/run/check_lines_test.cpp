#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checks/assertion_line.hpp"
#include "checks/check_line.hpp"
#include "checks/judge.hpp"
#include "checks/linearize.hpp"
#include "checks/ordinary_lines.hpp"
#include "checks/rising_numbers.hpp"
#include "checks/transaction_line.hpp"
#include "files/line_buffer.hpp"
#include "piccolo/config/printable.hpp"
#include "property.hpp"
#include "run/printed_checks.hpp"

namespace piccolo::programs {
namespace {

using Operation = sim::ClientOperation;

template <class Value>
Value one_of(const std::vector<Value>& values) {
  return values[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, values.size()))];
}

std::string any_pieces(const std::vector<std::string>& pieces) {
  std::string text;
  for (int count = *rc::gen::inRange(0, 12); count > 0; --count) text += one_of(pieces);
  return text;
}

std::string as_field(const std::string& value) {
  if (!value.empty() && !value.contains(' ') && value[0] != '"' && one_of<int>({0, 1}) == 1)
    return value;
  std::string field = "\"";
  for (const char c : value) field += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return field + '"';
}

TEST_CASE("the fields of a check are those that were printed") {
  rc::prop("any values, blanks and colours", [] {
    std::vector<std::string> fields{"name"};
    auto line = one_of<std::string>({"", " ", "50%\r", "\x1b[1m", "\xef\xbb\xbf"}) + "@has name";
    for (int count = *rc::gen::inRange(0, 6); count > 0; --count) {
      fields.push_back(any_pieces({"a", " ", "\"", "\\", "@", "'", "\xc3\xa9", "\xff"}));
      line += one_of<std::string>({" ", "\t ", "\r ", "\x1b[0m "}) + as_field(fields.back());
    }
    const auto text = check_text_of(line + one_of<std::string>({"", "\r", " \x1b[0m"}));
    RC_ASSERT(parse_check_line(text.value_or("")).value().fields == fields);
  });
  for (const char* const text : {"", "@", "@@ -1 +1 @@", "@7", "+ echo @acked s 1"})
    CHECK_FALSE(check_text_of(text).has_value());
}

TEST_CASE("source code and documentation are not checks, but misspelt checks are") {
  for (const char* const text : {"@pytest.mark.slow",
                                 "@Test",
                                 "@Override",
                                 "@param x",
                                 "@param n 5",
                                 "@types/node",
                                 "@patch(\"x\")",
                                 "@cache",
                                 "@cached",
                                 "@returns {x}",
                                 "@return the sum",
                                 "@return 0 on success",
                                 "@raises ValueError",
                                 "@acked = []",
                                 "@acked << value",
                                 "@fail = true",
                                 "@fail_fast",
                                 "@call(1)",
                                 "@smoke @slow",
                                 "@once",
                                 "@end",
                                 "@name x",
                                 "@Test void adds() {"}) {
    INFO(text);
    CHECK(intent_of(text, {}) == LineIntent::ordinary);
    CHECK(intent_of(text, {.is_indented = true}) == LineIntent::ordinary);
  }
  for (const char* const text :
       {"@ackd w x", "@Acked", "@ack", "@rise", "@fial", "@FAIL x", "@acked: w 1", "@raises n 5",
        "@returns 1 x", "@entered lock", "@unheard s 1", "@fail:"}) {
    INFO(text);
    CHECK(intent_of(text, {}) == LineIntent::check);
  }
  CHECK(intent_of("@stored key", {}) == LineIntent::unclear);
  rc::prop("no valid check is taken for ordinary output", [](bool is_indented) {
    const std::string text = std::string(one_of(check_keywords())) + ' ' +
                             any_pieces({" ", "a", "1", "read", "\"", "(", ".", "@", "\xff"});
    const bool is_check = intent_of(text, {is_indented, true}) == LineIntent::check;
    RC_ASSERT(is_check || !parse_check_line(text).has_value());
  });
}

TEST_CASE("a program that cannot read checks notices each one of the table") {
  const sim::PrintedChecks unlinked;
  for (const CheckRow& row : check_rows()) {
    INFO(row.keyword);
    CHECK(unlinked.is_unread(std::string(row.keyword) + " name 1") == !row.is_auxiliary);
  }
  CHECK(unlinked.is_unread("@fail name: text"));
  CHECK_FALSE(unlinked.is_unread("@enterprise name"));
}

TEST_CASE("any check is parsed, or refused in one line") {
  rc::prop("any pieces", [] {
    const auto line = parse_check_line(
        one_of<std::string>({"@acked ", "@rises ", "@call 1 ", "@return ", "@reached ", "@x"}) +
        any_pieces({" ", " ", "cas", "read", "1", "-", ".", "\"", "\\", "\x1b", "\xff"}));
    const bool is_usable =
        line ? !line->fields.at(0).empty() : !has_control_characters(line.error());
    RC_ASSERT(is_usable);
  });
}

TEST_CASE("the lists of a transaction are those that were printed") {
  rc::prop("as shells, Python and JSON print them", [] {
    std::vector<std::vector<std::string>> lists(one_of<std::size_t>({0, 1, 3}));
    const auto comma = one_of<std::string>({",", ", "});
    const auto quote = one_of<std::string>({"", "'", comma == "," ? "\"" : ""});
    std::string text = "@return 1";
    for (std::vector<std::string>& list : lists) {
      list.resize(one_of<std::size_t>({0, 1, 4}));
      text += " [";
      for (std::string& value : list) {
        value = "v" + any_pieces({"1", "-", "\xff"});
        text.append(text.ends_with('[') ? "" : comma).append(quote).append(value).append(quote);
      }
      text += ']';
    }
    const CheckLine line = parse_check_line(text).value();
    RC_ASSERT(parse_lists(std::span(line.fields).subspan(1)) == lists);
  });
  for (const char* const text : {"[", "]", "[[1]]", "1", "[1]x", "[1],[2]"})
    CHECK_THROWS_AS(parse_lists(std::vector<std::string>{text}), BadLine);
}

TEST_CASE("numbers of @rises compare as their values do") {
  rc::prop("any two", [](std::int32_t one, std::int32_t other) {
    const auto text = [](std::int64_t cents) {
      const auto zeros = one_of<std::string>({"", "00"});
      return fmt::format("{}{}{}.{:02}{}", cents < 0 ? "-" : "", zeros, std::abs(cents) / 100,
                         std::abs(cents) % 100, zeros);
    };
    const bool is_same = compare_numbers(text(one), text(other)) == (one <=> other);
    RC_ASSERT(is_same);
  });
  CHECK(std::is_eq(compare_numbers("-0", "+0.0")));
}

TEST_CASE("an assertion counts whatever its details are") {
  const auto with = [](const std::string& details) {
    return parse_assertion_line(
        R"({"antithesis_assert":{"details":)" + details +
        R"(,"assert_type":"always","hit":true,"must_hit":true,"condition":false,"message":"m"}})");
  };
  rc::prop("any string", [&with] {
    const std::string text = any_pieces({"a", "\\\"", "\\\\", "\\ud800", "\t", "\xff", "NaN", "}"});
    const auto line = with("[-Infinity,\"" + text + "\",NaN]").value();
    RC_ASSERT(line.has_value() && line->message == "m" && !has_control_characters(line->details));
  });
  CHECK(with(std::string(100'000, '[') + std::string(100'000, ']')).value().has_value());
}

TEST_CASE("writers that take turns do not mix their checks") {
  rc::prop("any order of writes", [] {
    std::vector<std::string> seen;
    posix::LineBuffer buffer(
        [&seen](std::string_view line, ProgramLine::End) { seen.emplace_back(line); });
    const std::vector<std::string> lines{"@acked s 1", "@acked s 22", "@has s 1 22"};
    std::vector<std::string> left{lines[0] + '\n', lines[1] + '\n', lines[2] + '\n'};
    for (std::size_t write = 0; seen.size() < lines.size(); ++write) {
      const std::size_t who = write < 30 ? one_of<std::size_t>({0, 1, 2}) : write % 3;
      const auto size = one_of<std::size_t>({1, 2, 7});
      buffer.write({static_cast<int>(who / 2), static_cast<int>(who)}, left[who].substr(0, size));
      left[who].erase(0, size);
    }
    std::ranges::sort(seen);
    RC_ASSERT(seen == lines);
  });
}

// Tries every order. An operation with an unknown result that comes last has no visible effect.
bool has_an_order(const std::vector<Operation>& all) {
  const auto is_possible = [&all](const std::vector<std::size_t>& order) {
    std::optional<std::string> state;
    std::uint64_t latest_call = 0;
    for (const std::size_t index : order) {
      const Operation& each = all[index];
      if (each.outcome == Operation::Outcome::failed) continue;
      const bool is_known = each.outcome != Operation::Outcome::unknown;
      latest_call = std::max(latest_call, each.called);
      const bool reads = each.kind == Operation::Kind::read;
      const bool fits =
          each.kind == Operation::Kind::write || state == (reads ? each.value : each.expected);
      if (is_known &&
          (each.ended < latest_call || fits != (each.outcome == Operation::Outcome::ok)))
        return false;
      if (fits && !reads) state = each.value;
    }
    return true;
  };
  std::vector<std::size_t> order(all.size());
  std::iota(order.begin(), order.end(), 0);
  while (!is_possible(order)) {
    if (!std::ranges::next_permutation(order).found) return false;
  }
  return true;
}

TEST_CASE("the verdict on a history is that of trying every order") {
  World world(1, {});
  world.add_process(world.add_host("c"), "c", [](Env&) -> Task<void> { co_return; });
  int violated = 0;
  int linearizable = 0;
  Draws draws(1);
  const auto value = [&draws]() -> std::optional<std::string> {
    const std::uint64_t number = draws.below(4);
    return number == 0 ? std::nullopt : std::optional(std::to_string(number));
  };
  for (int round = 0; round < 3000; ++round) {
    std::vector<Operation> all(5);
    for (std::uint64_t index = 0; index < all.size(); ++index) {
      Operation& each = all[index];
      each.kind = static_cast<Operation::Kind>(draws.below(3));
      each.outcome = static_cast<Operation::Outcome>(draws.below(4));
      const bool is_cas = each.kind == Operation::Kind::cas;
      if (!is_cas && each.outcome == Operation::Outcome::mismatch)
        each.outcome = Operation::Outcome::ok;
      each.value = value();
      if (is_cas) each.expected = value();
      each.called = 10 * index;
      each.ended = 10 * (index + draws.below(3)) + index + 1;
    }
    bool is_violated = false;
    linearize(all, world, [&is_violated](const std::string& /*text*/, TimePoint /*cause_at*/) {
      is_violated = true;
    });
    INFO("round " << round);
    REQUIRE(is_violated != has_an_order(all));
    ++(is_violated ? violated : linearizable);
  }
  CHECK(std::min(violated, linearizable) > 500);
}

}  // namespace
}  // namespace piccolo::programs
