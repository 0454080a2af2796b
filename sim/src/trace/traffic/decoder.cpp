#include "trace/traffic/decoder.hpp"

#include <array>
#include <utility>

namespace piccolo::sim::traffic {
namespace {

struct Protocol {
  Match (*begins)(std::string_view bytes);
  std::unique_ptr<Decoder> (*make)();
};

constexpr std::array<Protocol, 3> protocols{{{&begins_http, &make_http_decoder},
                                             {&begins_resp, &make_resp_decoder},
                                             {&begins_postgres, &make_postgres_decoder}}};

class DetectingDecoder final : public Decoder {
 public:
  void decode(const Write& write, std::vector<Message>& messages) override {
    if (chosen_ != nullptr) return chosen_->decode(write, messages);
    if (write.from == Role::client) {
      first_ += write.bytes;
      chosen_ = choose();
      if (chosen_ != nullptr)
        chosen_->decode({Role::client, 0, std::exchange(first_, {})}, messages);
      return;
    }
    // In all the protocols, the client speaks first. Its bytes so far only serve as context.
    chosen_ = make_text_decoder();
    std::vector<Message> of_client;
    if (!first_.empty()) chosen_->decode({Role::client, 0, std::exchange(first_, {})}, of_client);
    chosen_->decode(write, messages);
  }

 private:
  std::unique_ptr<Decoder> choose() const {
    constexpr std::size_t undecided_max = 16'384;
    bool is_open = false;
    for (const Protocol& protocol : protocols) {
      const Match match = protocol.begins(first_);
      if (match == Match::yes) return protocol.make();
      is_open |= match == Match::needs_more;
    }
    return is_open && first_.size() < undecided_max ? nullptr : make_text_decoder();
  }

  std::string first_;
  std::unique_ptr<Decoder> chosen_;
};

}  // namespace

std::unique_ptr<Decoder> make_decoder() { return std::make_unique<DetectingDecoder>(); }

}  // namespace piccolo::sim::traffic
