#include "call_histories.hpp"

#include <fmt/format.h>

#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

std::string CallHistories::parse_call(std::vector<std::string>& fields, CheckForm form) {
  if (fields.size() < form.fields_min) return error_in_fields(fields, form);
  const std::string& operation = fields[1];
  if (operation == "read") return error_in_fields(fields, {"`@call ID read KEY`", 3, 3});
  if (operation == "write") return error_in_fields(fields, {"`@call ID write KEY VALUE`", 4, 4});
  if (operation == "cas") return error_in_fields(fields, {"`@call ID cas KEY OLD NEW`", 5, 5});
  if (operation == "txn")
    return error_in_fields(fields, {"`@call ID txn append KEY VALUE read KEY ...`", 4, any_number});
  return fmt::format("unknown operation `{}`; print {}", printable(operation), form.usage);
}

std::string CallHistories::parse_return(std::vector<std::string>& fields, CheckForm form) {
  const bool has_lists = fields.size() > 1 && fields[1].starts_with('[');  // of a transaction
  if (has_lists) form.fields_max = any_number;
  return error_in_fields(fields, form);
}

void CallHistories::call(const LineOrigin& origin, CheckFields fields) {
  callers_.insert(origin.process);
  registers_.forget_id(origin.process, fields[0]);
  transactions_.forget_id(origin.process, fields[0]);
  if (fields[1] == "txn") return transactions_.call(origin, fields);
  registers_.call(origin, fields);
}

void CallHistories::returned(const LineOrigin& origin, CheckFields fields) {
  if (transactions_.is_open(origin.process, fields[0]))
    return transactions_.returned(origin, fields);
  registers_.returned(origin, fields);
}

void CallHistories::failed(const LineOrigin& origin, CheckFields fields) {
  const std::string& id = fields[0];
  if (transactions_.is_open(origin.process, id)) return transactions_.failed(origin, id);
  registers_.failed(origin, id);
}

void CallHistories::recovery_timed_out() {
  registers_.check();
  transactions_.check();
}

void CallHistories::program_ended(ProcessId process) {
  registers_.forget_ids(process);
  transactions_.forget_ids(process);
}

}  // namespace piccolo::programs
