#include "trace/traffic/sql.hpp"

#include <algorithm>
#include <utility>

#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {

void SqlSecrets::add(std::string_view statement, SqlDialect dialect) {
  constexpr std::size_t names_max = 16;
  if (hides_all_ || !is_secret_sql(statement, dialect)) return;
  const std::vector<std::string> names = secret_names_in(statement, names_max);
  names_.insert(names_.end(), names.begin(), names.end());
  hides_all_ = names.empty() || names_.size() >= names_max;
}

std::vector<bool> SqlSecrets::of_columns(const std::vector<std::string>& columns) const {
  std::vector<std::string> unmatched = names_;
  std::vector<bool> are_secret;
  for (const std::string& column : columns) {
    are_secret.push_back(is_secret_name(column));
    if (!are_secret.back()) continue;
    if (const auto name = std::ranges::find(unmatched, lower_case(column)); name != unmatched.end())
      unmatched.erase(name);
  }
  if (hides_all_ || !unmatched.empty()) are_secret.assign(columns.size(), true);
  return are_secret;
}

void SqlTransactions::add(std::string_view line, Message& message) {
  const std::string lower = lower_case(line);
  const std::string_view first = std::string_view(lower).substr(0, lower.find_first_of(" ;"));
  if (first == "begin" || lower.starts_with("start transaction") || lower.starts_with("xa start")) {
    ++count_;
    is_open_ = true;
  }
  if (is_open_) message.transaction = count_;
  const bool ends = first == "commit" || first == "end" || lower.ends_with("commit") ||
                    lower.ends_with("commit;") || lower.starts_with("xa commit") ||
                    lower.starts_with("xa rollback") ||
                    (first == "rollback" && !lower.contains(" to "));
  // "SELECT @@autocommit"
  if (!ends || lower.contains("autocommit")) return;
  message.ends_transaction = true;
  is_open_ = false;
}

void SqlTransactions::set_open(bool is_open) noexcept {
  if (!std::exchange(is_open_, is_open) && is_open) ++count_;
}

}  // namespace piccolo::sim::traffic
