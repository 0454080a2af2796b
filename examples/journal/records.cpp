#include "records.hpp"

#include "piccolo/rpc.hpp"

using namespace piccolo;

Task<Result<void>> Records::open() {
  const Result<void> opened = co_await log_.open();
  if (!opened) co_return opened;
  for (std::uint64_t number = 1; number < log_.end(); ++number) {
    const Result<Record> record = co_await read(number);
    if (!record) co_return failure(record.error());
    ids_.push_back(record->id);
    numbers_[record->id] = number;
  }
  co_return co_await sync();
}

std::uint64_t Records::add(const Record& record) {
  const std::string bytes = rpc::Codec<Record>::encode(record);
  const std::uint64_t number = log_.add(std::as_bytes(std::span(bytes)));
  ids_.push_back(record.id);
  numbers_[record.id] = number;
  return number;
}

Task<Result<void>> Records::sync() {
  const Result<void> synced = co_await log_.sync();
  if (!synced) note_error(synced.error());
  for (std::uint64_t number = durable_ + 1; number < log_.end(); ++number) {
    durable_ = number;
    if (stored_) stored_(number, ids_[number - 1]);
  }
  synced_.notify();
  co_return synced;
}

Task<Result<Record>> Records::read(std::uint64_t number) {
  while (number >= log_.end()) {
    const Result<void> waited = co_await synced_.wait();
    if (!waited) co_return failure(waited.error());
  }
  const auto bytes = co_await log_.read(number);
  if (bytes) co_return rpc::Codec<Record>::decode(*bytes);
  note_error(bytes.error());
  co_return failure(bytes.error());
}

std::optional<std::uint64_t> Records::number_of(std::uint64_t id) const {
  const auto found = numbers_.find(id);
  if (found == numbers_.end()) return std::nullopt;
  return found->second;
}

void Records::note_error(const std::error_code& error) {
  if (!is_canceled(error)) errors_.try_send(error);
}

Task<std::error_code> Records::until_failed() {
  const Result<std::error_code> error = co_await errors_.receive();
  co_return error ? *error : error.error();
}
