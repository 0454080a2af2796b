// The state machine of 0.6.0/samples/ledger.tar.xz, in two versions; $LEDGER_VERSION chooses one.
// Never change its types or its behaviour. `ledger read-blob NAME` prints the content of a snapshot
// file in the directory `blobs`.
#include <iostream>
#include <piccolo/net_real/real_world.hpp>
#include <piccolo/replication.hpp>

namespace replication = piccolo::replication;
using piccolo::Result, piccolo::Task;

enum class Colour : std::uint8_t { red, green = 7 };

struct Receipt {
  std::int64_t balance = 0;
  std::uint64_t index = 0;
  piccolo::WallTime time;
  std::uint32_t version = 0;
  auto fields() { return std::tie(balance, index, time, version); }
};
struct Pay {
  static constexpr std::string_view name = "Pay";
  using Reply = Receipt;
  std::string account;
  std::int64_t amount = 0;
  static constexpr std::array field_names{"account", "amount"};
  auto fields() { return std::tie(account, amount); }
};
struct Note {  // has every type that `call` can send
  static constexpr std::string_view name = "Note";
  using Reply = bool;
  std::string account, text;
  bool is_urgent = false;
  std::chrono::milliseconds keep{0};
  Colour colour = Colour::red;
  double weight = 0;
  auto fields() { return std::tie(account, text, is_urgent, keep, colour, weight); }
  bool operator==(const Note&) const = default;
};
struct Close {
  static constexpr std::string_view name = "Close";
  static constexpr int since = 2;
  using Reply = void;
  std::string account;
  auto fields() { return std::tie(account); }
};

struct Account {
  std::int64_t balance = 0;
  std::vector<std::uint64_t> indexes;  // of its payments
  piccolo::WallTime paid_at;
  std::optional<Note> note;
  auto fields() { return std::tie(balance, indexes, paid_at, note); }
  bool operator==(const Account&) const = default;
};
struct Balance {
  static constexpr std::string_view name = "Balance";
  using Reply = std::int64_t;
  std::string account;
  auto fields() { return std::tie(account); }
};
struct Dump {
  static constexpr std::string_view name = "Dump";
  using Reply =
      std::pair<std::map<std::string, Account>, std::int64_t>;  // with `at_upgrade`, or -1
  auto fields() { return std::tie(); }
};

struct Ledger {
  static constexpr std::string_view name = "Ledger";
  using Commands = std::tuple<Pay, Note>;
  using Queries = std::tuple<Balance, Dump>;

  std::map<std::string, Account> accounts;
  auto fields() { return std::tie(accounts); }

  Receipt apply(const Pay& pay, const replication::Context& context) {
    Account& account = accounts[pay.account];
    account.balance += pay.amount - (context.version >= 2 ? 1 : 0);  // version 2 takes a fee
    account.indexes.push_back(context.index);
    account.paid_at = context.time;
    return {account.balance, context.index, context.time, context.version};
  }
  bool apply(Note note) {
    const auto found = accounts.find(note.account);
    if (found != accounts.end()) found->second.note = std::move(note);
    return found != accounts.end();
  }
  std::int64_t query(const Balance& of) const {
    return accounts.contains(of.account) ? accounts.at(of.account).balance : 0;
  }
  Dump::Reply query(const Dump&) const { return {accounts, -1}; }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): version 2 replaces these functions
struct Ledger2 : Ledger {
  static constexpr int version = 2, sliced_since = 2;
  using Commands = std::tuple<Pay, Note, Close>;
  using Slice = std::variant<std::int64_t, std::pair<std::string, Account>>;

  std::int64_t at_upgrade = -1;  // the sum of all balances at that moment
  auto fields() { return std::tie(accounts, at_upgrade); }

  void upgrade(std::uint32_t) {
    at_upgrade = 0;
    for (const auto& [owner, account] : accounts) at_upgrade += account.balance;
  }
  using Ledger::apply, Ledger::query;
  void apply(const Close& close) { accounts.erase(close.account); }
  Dump::Reply query(const Dump&) const { return {accounts, at_upgrade}; }

  auto snapshot() const {
    return [this, next = accounts.begin(), is_first = true]() mutable {
      if (std::exchange(is_first, false))
        return piccolo::rpc::Codec<Slice>::encode(Slice(at_upgrade));
      return next == accounts.end()
                 ? std::string()
                 : piccolo::rpc::Codec<Slice>::encode(Slice(std::in_place_index<1>, *next++));
    };
  }
  void restore(std::string_view bytes) {
    const Slice slice = piccolo::rpc::Codec<Slice>::decode(bytes).value();
    if (slice.index() == 0) at_upgrade = std::get<0>(slice);
    if (slice.index() == 1) accounts.insert(std::get<1>(slice));
  }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

Task<void> read_blob(piccolo::Env& env, std::string name, int& exit_code) {
  piccolo::SnapshotReader reader(env.storage, name);
  std::string buffer(70'001, ' ');
  for (Result<std::size_t> count = buffer.size(); count == buffer.size();) {
    count = co_await reader.read(std::as_writable_bytes(std::span(buffer)));
    exit_code = count ? 0 : 1;
    std::cout << (count ? buffer.substr(0, *count) : piccolo::format_error(count.error()));
  }
}

int main(int argc, char** argv) {
  if (argc == 3 && std::string_view(argv[1]) == "read-blob") {
    int exit_code = 1;
    piccolo::RealWorld world({.directory = "blobs"});
    world.start(0, [&](piccolo::Env& env) { return read_blob(env, argv[2], exit_code); });
    world.run();
    return exit_code;
  }
  const char* const version = secure_getenv("LEDGER_VERSION");
  return version != nullptr && version[0] == '1' ? replication::run_main<Ledger>(argc, argv)
                                                 : replication::run_main<Ledger2>(argc, argv);
}
