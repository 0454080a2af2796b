#include "plan.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace piccolo::differential {
namespace {

bool has_leaf(const Expression& expression, Subject subject) {
  if (expression.parts.empty()) return expression.subject == subject;
  return std::ranges::any_of(expression.parts,
                             [subject](const Expression& part) { return has_leaf(part, subject); });
}

std::string text_of(const Expression& expression) {
  std::string text = name_of(expression);
  for (const Expression& part : expression.parts)
    text.append(&part == expression.parts.data() ? "(" : ", ").append(text_of(part));
  return expression.parts.empty() ? text : text + ")";
}

}  // namespace

bool Plan::uses(Subject subject) const {
  return std::ranges::any_of(tasks, [subject](const std::vector<Expression>& task) {
    return std::ranges::any_of(
        task, [subject](const Expression& expression) { return has_leaf(expression, subject); });
  });
}

std::string_view name_of(Subject subject) {
  constexpr std::array<std::string_view, subject_count> names{
      "mailbox", "inbox",      "bytes",    "pairs",      "lines",     "datagrams", "connections",
      "tls",     "rpc_stream", "bridge",   "mutex",      "semaphore", "condition", "file",
      "job",     "lookup",     "rpc_call", "asio_timer", "clock"};
  return names.at(std::to_underlying(subject));
}

std::string name_of(const Expression& expression) {
  constexpr std::array names{"give",       "take",          "with_timeout", "with_timeout<T>",
                             "with_grace", "with_grace<T>", "race",         "joined",
                             "canceled",   "sequence"};
  const std::string form = names.at(std::to_underlying(expression.form));
  return expression.parts.empty() ? std::string(name_of(expression.subject)) + "." + form : form;
}

std::ostream& operator<<(std::ostream& out, const Plan& plan) {
  for (const std::vector<Expression>& task : plan.tasks) {
    out << "\n  task:";
    for (const Expression& expression : task) out << ' ' << text_of(expression) << ';';
  }
  return out << "\n  seed: " << plan.seed;
}

}  // namespace piccolo::differential
