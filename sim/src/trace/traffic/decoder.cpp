#include "trace/traffic/decoder.hpp"

#include <array>
#include <utility>

namespace piccolo::sim::traffic {
namespace {

struct Protocol {
  // By role. Null for a side that waits for the other.
  std::array<Match (*)(std::string_view bytes), 2> begins;
  std::unique_ptr<Decoder> (*make)();

  Match match(const std::array<std::string, 2>& first) const {
    Match both = Match::needs_more;
    for (std::size_t side = 0; side < first.size(); ++side) {
      if (first[side].empty()) continue;
      const Match one = begins[side] == nullptr ? Match::no : begins[side](first[side]);
      if (one == Match::no) return one;
      if (one == Match::yes) both = one;
    }
    return both;
  }
};

constexpr std::array<Protocol, 6> protocols{
    {{{&begins_http, nullptr}, &make_http_decoder},
     {{&begins_resp, nullptr}, &make_resp_decoder},
     {{&begins_rpc, &begins_rpc}, &make_rpc_decoder},
     {{&begins_postgres, nullptr}, &make_postgres_decoder},
     {{nullptr, &begins_mysql_server}, &make_mysql_decoder},
     {{&begins_http2, &begins_http2_server}, &make_http2_decoder}}};

class DetectingDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    if (chosen_ != nullptr) return chosen_->decode(write, messages);
    const std::string& own = first_[write.side()] += write.bytes;
    chosen_ = choose();
    if (chosen_ == nullptr) {
      // One byte can be all that a server ever sends. A later message replaces this one.
      if (write.from == Role::server) make_text_decoder()->decode({write.from, 0, own}, messages);
      return;
    }
    // The bytes of the other side so far only serve as context.
    const Role other = write.from == Role::client ? Role::server : Role::client;
    std::vector<Message> of_other;
    if (const std::string& bytes = first_[1 - write.side()]; !bytes.empty())
      chosen_->decode({other, 0, bytes}, of_other);
    chosen_->decode({write.from, 0, own}, messages);
    for (std::string& each : first_) std::string().swap(each);
  }

 private:
  std::unique_ptr<Decoder> choose() const {
    constexpr std::size_t undecided_max = 16'384;
    bool is_open = false;
    for (const Protocol& protocol : protocols) {
      const Match match = protocol.match(first_);
      if (match == Match::yes) return protocol.make();
      is_open |= match == Match::needs_more;
    }
    return is_open && first_[0].size() < undecided_max ? nullptr : make_text_decoder();
  }

  std::array<std::string, 2> first_;  // by role
  std::unique_ptr<Decoder> chosen_;
};

}  // namespace

std::unique_ptr<Decoder> make_decoder() { return std::make_unique<DetectingDecoder>(); }

}  // namespace piccolo::sim::traffic
