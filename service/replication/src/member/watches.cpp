#include "member/watches.hpp"

namespace piccolo::replication::detail {

Watches::Ticket::Ticket(Watches& watches, std::size_t request, std::string_view body,
                        std::function<bool()> condition, std::size_t decoded_bytes)
    : watches_(watches) {
  const auto equal = watches.by_query_.find({request, body});
  if (equal != watches.by_query_.end()) {
    shared_ = equal->second.lock();
  } else {
    shared_ = std::make_shared<Shared>();
    shared_->request = request;
    shared_->body = body;
    shared_->condition = std::move(condition);
    shared_->decoded_bytes = decoded_bytes;
    shared_->place = watches.all_.size();
    watches.all_.push_back(shared_.get());
    watches.by_query_.emplace(std::pair(request, std::string_view(shared_->body)), shared_);
    watches.decoded_bytes_ += decoded_bytes;
  }
  ++shared_->waiting;
  ++watches.size_;
  watches.bytes_ += body.size();
}

Watches::Ticket::~Ticket() {
  --watches_.size_;
  watches_.bytes_ -= shared_->body.size();
  if (--shared_->waiting > 0) return;
  watches_.decoded_bytes_ -= shared_->decoded_bytes;
  if (!shared_->answer) watches_.unlist(*shared_);
}

void Watches::unlist(Shared& shared) noexcept {
  all_.back()->place = shared.place;
  all_[shared.place] = all_.back();
  all_.pop_back();
  by_query_.erase({shared.request, shared.body});
}

}  // namespace piccolo::replication::detail
