#pragma once

// Records what each check with a `CheckRow::Control` sees, as observations of the run. A campaign
// compares them with those of its control runs (phases/blind_checks.hpp).

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "check_line.hpp"
#include "judge.hpp"

namespace piccolo::programs {

// The observations about one check. Each is missing if there is nothing to tell.
enum class SightPart : std::uint8_t {
  // In the successful attempt of `final`, if no other program prints the check:
  count,        // of its values
  values,       // the first ones as text, a newline, and a digest of all
  stray_count,  // of the ordinary lines after its lines, unless they repeat one of its values
  stray,        // the first of these, if it has as many words as that line had values
  // Of the values that clients have sent like those, and that it has not seen. In control runs.
  unseen_count,
  unseen,  // the first of these
  joined,  // how many such values its only value consists of, if several
  // During the faults, from clients that have a host of their own and use only TCP:
  first_of_clients,
  values_of_clients,  // the first ones as text, if there are several
};

std::string observation_name(std::string_view check, SightPart part);

class Sights final : public Observer {
 public:
  // What an attempt of `final` has printed for one check.
  struct Listing {
    static constexpr std::size_t kept_max = 1000;
    std::uint64_t count = 0;
    std::uint64_t digest = 0;         // in any order
    std::vector<std::string> values;  // the first `kept_max`
    std::size_t width = 0;            // the number of values in its last line
    std::uint64_t strays = 0;
    std::string stray;
  };

  explicit Sights(sim::Simulation& simulation);

  void add_client_with_own_host(ProcessId process) { clients_[process]; }
  void take(const LineOrigin& origin, const CheckLine& line);
  // A line of `final` that is no check.
  void printed(std::string_view line);
  void begin_attempt();
  void attempt_succeeded();
  // By check, such as "@once paid". Empty until an attempt has succeeded.
  const std::map<std::string, Listing>& listings() const noexcept { return listings_; }

 private:
  struct Client {
    bool has_connected = false;  // or tried to, with another host
    bool has_sent_datagram = false;
  };
  using FirstValues = std::map<ProcessId, std::vector<std::string>>;

  void connecting(ProcessId process, const Endpoint& remote) override;
  void datagram_sent(ProcessId process, const Endpoint&, const Endpoint&,
                     std::span<const std::byte>) override;

  void take_of_client(ProcessId process, const std::string& check, CheckFields values);
  std::vector<std::string> over_tcp(const FirstValues& first) const;

  sim::Simulation& simulation_;
  std::map<ProcessId, Client> clients_;
  std::map<std::string, FirstValues> of_clients_;
  std::set<std::string> outside_final_;
  std::map<std::string, Listing> attempt_;
  std::map<std::string, Listing> listings_;
  Listing* last_listed_ = nullptr;  // if that was the last check line of this attempt
};

}  // namespace piccolo::programs
