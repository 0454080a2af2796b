#pragma once

// The text of anomalies. All of it is safe to print, and long lists are abbreviated.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "check/transaction_graph.hpp"

namespace piccolo::sim::list_append {

// The name of the step's transaction.
std::string name_text(const Index& index, StepId id);
// The value of an append.
std::string appended_text(const Index& index, StepId append);
// Such as "c1's 17 read x as [..., 7, 8, 9]". Shows the values around `position`, or the last ones.
std::string read_text(const Index& index, StepId read, std::size_t position = no_index);

// Lists the transactions of these steps, followed by the reason.
Anomaly report(const Index& index, std::string_view name, std::string_view summary,
               const std::vector<StepId>& steps, std::string_view reason);

// Names the cycle by the kinds of its edges, and says why each transaction precedes the next.
Anomaly report_cycle(const Index& index, std::span<const Edge> cycle);

}  // namespace piccolo::sim::list_append
