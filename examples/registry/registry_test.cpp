// The registry's own tests, which use real sockets, threads, files and time.

#include "registry.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <future>
#include <set>

namespace {

class RegistryTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(directory.data()), nullptr);
    registry.emplace(directory, 0);
  }
  void TearDown() override { std::filesystem::remove_all(directory); }
  std::string owner_after(const std::string& claimant) {
    return claim("127.0.0.1", registry->port(), "job", claimant).value_or("no reply");
  }

  std::string directory = testing::TempDir() + "registry-XXXXXX";
  std::optional<Registry> registry;
};

TEST_F(RegistryTest, ConcurrentClaimsHaveOneWinner) {
  std::vector<std::future<std::string>> claims;
  for (const char* each : {"a", "b", "c", "d", "e", "f"})
    claims.push_back(std::async(std::launch::async, [this, each] { return owner_after(each); }));
  std::set<std::string> owners;
  for (auto& each : claims) owners.insert(each.get());
  ASSERT_EQ(owners.size(), 1U);
  EXPECT_NE(*owners.begin(), "no reply");
}

TEST_F(RegistryTest, ClaimsSurviveARestart) {
  EXPECT_EQ(owner_after("alice"), "alice");
  registry.emplace(directory, 0);
  EXPECT_EQ(owner_after("bob"), "alice");
}

TEST_F(RegistryTest, SilentClientsAreDropped) {
  const int silent = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in address{AF_INET, htons(registry->port()), {htonl(INADDR_LOOPBACK)}, {}};
  ASSERT_EQ(connect(silent, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  char byte = 0;
  EXPECT_EQ(read(silent, &byte, 1), 0);  // after two seconds
  close(silent);
}

}  // namespace
