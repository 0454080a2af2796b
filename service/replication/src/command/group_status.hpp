#pragma once

// What `status` has found out about a group, and its verdict.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/replication/status.hpp"

namespace piccolo::replication::detail {

class GroupStatus {
 public:
  explicit GroupStatus(std::string_view application) : application_(application) {}

  // The answer of a member that the operator has named, by its client port.
  void add(const HostPort& client_address, Result<Status> status);
  // Whether those members follow a leader that is not among them. If so, pass on its answer.
  bool lacks_leader() const;
  void set_leader(Result<Status> status) { asked_leader_ = std::move(status); }

  bool is_healthy() const;
  // One line for each member, and one for each problem. Scripts rely on there being no others.
  std::string text() const;
  // The lines about the group that are no problems.
  std::string remarks() const;
  std::string json() const;

 private:
  struct Row {
    HostPort client_address;
    std::optional<Status> status;
    std::string problem;  // without a status
  };

  const Status* leader() const;
  bool are_timers_stopped() const;
  // What is wrong beyond the rows, one line each.
  std::vector<std::string> problems() const;
  void add_problems_of_leader(const Status& leader, std::vector<std::string>& problems) const;

  std::string application_;
  std::vector<Row> rows_;
  std::optional<Result<Status>> asked_leader_;
};

}  // namespace piccolo::replication::detail
