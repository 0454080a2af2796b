// Lock-order deadlock: a transfer locks its source account and then its destination.
#include <functional>
#include <mutex>
#include <string_view>
#include <thread>

namespace {

bool fixed = false;

struct Account {
  std::mutex mutex;
  int balance = 1000;
};

void transfer(Account& from, Account& to, int amount) {
  std::unique_lock source(from.mutex, std::defer_lock);
  std::unique_lock destination(to.mutex, std::defer_lock);
  if (fixed && std::less<>()(&to, &from)) source.swap(destination);
  source.lock();
  destination.lock();
  from.balance -= amount;
  to.balance += amount;
}

void pay(Account& from, Account& to) {
  for (int i = 0; i < 50; ++i) transfer(from, to, i);
}

}  // namespace

int main(int argc, char** argv) {
  fixed = argc > 1 && std::string_view(argv[1]) == "fixed";
  Account checking;
  Account savings;
  std::thread saver([&] { pay(checking, savings); });
  std::thread spender([&] { pay(savings, checking); });
  saver.join();
  spender.join();
  return checking.balance == 1000 && savings.balance == 1000 ? 0 : 1;
}
