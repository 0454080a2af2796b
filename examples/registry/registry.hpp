#pragma once

// A server that gives each name to the first client that claims it. A request is the line
// "NAME OWNER", and the reply is a line with the name's owner.

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

class Registry {
 public:
  // Loads the claims from claims.log in that directory, and serves until it is destroyed. Port 0
  // picks a free one. Throws std::system_error. If it cannot store a claim, it ends the process.
  Registry(const std::string& directory, std::uint16_t port);
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  std::uint16_t port() const { return port_; }

 private:
  void load(const std::string& directory);
  void accept_clients();
  void work();
  std::string grant(const std::string& name, const std::string& owner);

  int log_ = -1;
  int listener_ = -1;
  std::uint16_t port_ = 0;
  std::mutex mutex_;
  std::condition_variable has_work_;
  std::deque<int> clients_;
  std::map<std::string, std::string> owners_;
  bool is_stopping_ = false;
  std::vector<std::thread> threads_;
};

// Returns the owner of the name on that server, or nothing after an error or a timeout of 2 s.
std::optional<std::string> claim(const std::string& host, std::uint16_t port,
                                 const std::string& name, const std::string& owner);
