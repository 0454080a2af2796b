// The state of a store, as a table and as JSON.

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "cluster/cluster_status.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::cli {
namespace {

constexpr std::size_t columns = 9;
using Cells = std::array<std::string, columns>;

constexpr std::array<bool, columns> is_number{false, false, false, true, false, true, true, true};

std::string clients_of(const StatusRow& row) { return row.clients ? row.clients->to_string() : ""; }

std::string or_dash(std::string text) { return text.empty() ? "-" : std::move(text); }

Cells cells_of(const StatusRow& row, const StatusRow* leader) {
  const std::string address = printable(or_dash(row.address));
  const std::string clients = printable(or_dash(clients_of(row)));
  if (!row.info)
    return {address, clients, "no answer: " + printable(row.problem, problem_characters_max)};
  const NodeInfo& info = *row.info;
  const auto lag = lag_of(row, leader);
  return {address,
          clients,
          printable(or_dash(info.role)),
          std::to_string(info.term),
          printable(or_dash(info.leader)),
          std::to_string(info.commit_index),
          lag ? std::to_string(*lag) : "-",
          std::to_string(info.keys),
          printable(or_dash(info.disk))};
}

// A line about the store as a whole. Empty if it has a leader and all members answer.
const char* advice_for(const std::vector<StatusRow>& rows) {
  const auto answers = [](const StatusRow& row) { return row.info.has_value(); };
  if (is_new(rows))
    return "The store is created once all members are running and can reach each other.\n";
  if (std::ranges::none_of(rows, answers)) {
    return "No node answers. Check that one is running, and check its client address, the password "
           "and TLS.\n";
  }
  if (leader_of(rows) == nullptr) {
    return "No leader answers. A majority of the members must be running with their data, and able "
           "to reach each other.\n";
  }
  if (std::ranges::all_of(rows, answers)) return "";
  return "The store has a leader. Check the members that do not answer.\n";
}

}  // namespace

std::string status_table(const std::vector<StatusRow>& rows) {
  const StatusRow* const leader = leader_of(rows);
  std::vector<Cells> table{
      {"member", "clients", "role", "term", "leader", "commit", "lag", "keys", "disk"}};
  for (const StatusRow& row : rows) table.push_back(cells_of(row, leader));
  std::array<std::size_t, columns> widths{};
  for (const Cells& cells : table) {
    for (std::size_t column = 0; column + 1 < columns; ++column) {
      // The last text of a line may be longer than its column.
      if (!cells[column + 1].empty()) {
        widths[column] = std::max(widths[column], cells[column].size());
      }
    }
  }
  std::string text;
  for (const Cells& cells : table) {
    std::string line;
    for (std::size_t column = 0; column < columns && !cells[column].empty(); ++column) {
      const std::string padding(widths[column] - std::min(widths[column], cells[column].size()),
                                ' ');
      line += is_number[column] ? padding + cells[column] : cells[column] + padding;
      line += "  ";
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
  }
  for (const StatusRow& row : rows) {
    const std::string warning = warning_for(row, rows);
    if (!warning.empty()) text += printable(row.address) + " " + one_line(warning) + "\n";
  }
  return text + advice_for(rows);
}

std::string status_json(const std::vector<StatusRow>& rows) {
  using Json = nlohmann::ordered_json;
  const StatusRow* const leader = leader_of(rows);
  Json members = Json::array();
  for (const StatusRow& row : rows) {
    Json member{{"address", row.address}, {"clients", clients_of(row)}};
    if (row.info) {
      const NodeInfo& info = *row.info;
      const auto lag = lag_of(row, leader);
      member["role"] = info.role;
      member["term"] = info.term;
      member["leader"] = info.leader;
      member["commit_index"] = info.commit_index;
      member["lag"] = lag ? Json(*lag) : Json(nullptr);
      member["keys"] = info.keys;
      member["disk"] = info.disk;
      const std::string warning = warning_for(row, rows);
      if (!warning.empty()) member["warning"] = warning;
    } else {
      member["problem"] = row.problem;
    }
    members.push_back(std::move(member));
  }
  const Json all{{"leader", leader == nullptr ? Json(nullptr) : Json(leader->address)},
                 {"members", std::move(members)}};
  return all.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace piccolo::cli
